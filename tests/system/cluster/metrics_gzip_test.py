"""/metrics is compressed for the clients that accept gzip."""

import gzip
import types

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.clients.plain_client import request
from support.ports import free_port

SERIES = b"\netcd_server_has_leader 1\n"


class MetricsGzipTest(ClusterCase):
    def test_each_port_compresses_the_page_to_a_fifth(self):
        ports = {"client-http": free_port(), "metrics": free_port()}
        member = self.single(*(f"--listen-{name}-urls=http://127.0.0.1:{port}"
                               for name, port in ports.items()))
        for name, port in ports.items():
            with self.subTest(name):
                reply = request(types.SimpleNamespace(host=member.host, port=port), "GET",
                                "/metrics", accept_encoding="gzip")
                self.assertEqual((reply.headers["content-encoding"], reply.headers["vary"]),
                                 ("gzip", "accept-encoding"))
                page = gzip.decompress(reply.body)
                self.assertIn(SERIES, page)
                self.assertLess(len(reply.body), len(page) / 5)

    def test_the_header_decides(self):
        member = self.single()
        for header in ("gzip", "GZip", "deflate, gzip, br", "zstd,gzip;q=0.5", "gzip ; Q=1.0", "*",
                       "*;q=0, gzip"):
            with self.subTest(header):
                reply = request(member, "GET", "/metrics", accept_encoding=header)
                self.assertIn(SERIES, gzip.decompress(reply.body))
        for header in ("", "identity", "br", "gzipped", "gzip;q=0", "gzip; q=0.000, *",
                       "*, gzip;q=0", "*;q=0", "gzip;q=high", ",;q="):
            with self.subTest(header):
                reply = request(member, "GET", "/metrics", accept_encoding=header)
                self.assertNotIn("content-encoding", reply.headers)
                self.assertIn(SERIES, reply.body)


if __name__ == "__main__":
    main()
