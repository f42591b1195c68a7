"""A watch of v2 misses no change when its first wait ends without one."""

import http.server
import threading

from support.cases.cluster_case import ClusterCase
from support.cases.member_case import main
from support.clients.v2_client import ask, connect
from support.ctl import ctl_output
from support.member import Member
from support.waiting import WAIT_SECONDS


class Proxy(http.server.BaseHTTPRequestHandler):
    """Passes waits on to the member. The first wait gets only its head."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        test = self.server.test
        test.waits += 1
        connection = connect(test.member)
        connection.request("GET", self.path)
        response = connection.getresponse()
        if test.waits == 1:
            test.between_waits()
        else:
            ask(test.member, "PUT", "/key", value="later")
        body = b"" if test.waits == 1 else response.read()
        connection.close()
        self.send_response(response.status)
        self.send_header("X-Etcd-Index", response.getheader("X-Etcd-Index"))
        self.send_header("Content-Length", 1 if test.waits == 1 and test.is_cut else len(body))
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class WatchTest(ClusterCase):
    def setUp(self):
        super().setUp()
        self.member = self.enterContext(Member(self.program, self.directory, "--enable-v2"))
        self.waits = 0
        self.is_cut = False
        self.between_waits = lambda: ask(self.member, "PUT", "/key", value="between")

    def watch(self):
        with http.server.HTTPServer(("127.0.0.1", 0), Proxy) as proxy:
            proxy.test = self
            threading.Thread(target=proxy.serve_forever).start()
            url = f"http://127.0.0.1:{proxy.server_port}"
            try:
                return ctl_output("--v2", "--no-sync", f"--endpoints={url},{url}", "watch", "/key",
                                  timeout=WAIT_SECONDS)
            finally:
                proxy.shutdown()

    def test_after_an_empty_response(self):
        self.assertEqual(self.watch(), "between\n")

    def test_after_a_lost_connection(self):
        self.is_cut = True
        self.assertEqual(self.watch(), "between\n")

    def test_a_watch_that_is_older_than_the_history_goes_on(self):
        self.between_waits = lambda: [ask(self.member, "PUT", "/other") for _ in range(1001)]
        self.assertEqual(self.watch(), "later\n")


if __name__ == "__main__":
    main()
