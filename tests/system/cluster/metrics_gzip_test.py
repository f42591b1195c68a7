"""/metrics is compressed for the clients that accept gzip."""

import gzip
import types

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.clients.plain_client import request
from support.ctl import ctl_output
from support.ports import free_port
from support.relay import Relay

SERIES = b"\netcd_server_has_leader 1\n"


class RecordingRelay(Relay):
    def __init__(self, port):
        self.responses = []
        super().__init__(port)

    def chunks_of(self, source):
        for chunk in super().chunks_of(source):
            if not self.is_client(source):
                self.responses.append(chunk)
            yield chunk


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

    def test_the_command_line_fetches_the_page_compressed(self):
        member = self.single()
        relay = RecordingRelay(member.port)
        self.addCleanup(relay.listener.close)
        member.stop()
        member.start(f"--advertise-client-urls={relay.url}")
        said = ctl_output("migrate", "status", f"--endpoints={relay.url}")
        self.assertIn("quorate", said.lower())  # only /metrics tells it from etcd
        responses = b"".join(relay.responses)
        self.assertIn(b"content-encoding: gzip", responses.lower())
        self.assertNotIn(SERIES, responses)


if __name__ == "__main__":
    main()
