"""Every route of "Access by endpoint", and every gRPC method, has a line in the audit log.
"""

import contextlib
import importlib
import re

from support.access_table import read_table, requests_by_path
from support.cases.audit_case import AuditCase
from support.cases.member_case import main
from support.clients.access_client import send
from support.clients.grpc_calls import Client, learn_messages

# These show neither keys nor users, and monitors ask for them all the time.
WITHOUT_LINE = {"/health", "/livez", "/readyz", "/metrics", "/version", "/debug/vars", "/ui/"}


class RoutesTest(AuditCase):
    def test_each_route_of_the_client_port_has_a_line(self):
        member = self.single("--audit-log-reads")
        requests = requests_by_path(member)
        paths = [path for row in read_table() if row["port"] == "client"
                 for path in re.findall("`(/[^`]*)`", row["path"])]
        self.assertLess(WITHOUT_LINE, set(paths))
        for path in paths:
            with self.subTest(path):
                send(member.port, *requests.get(path, ("GET", path, "")))
                if path in WITHOUT_LINE:
                    self.assertEqual(member.audit.take(), [])
                else:
                    member.audit.await_more()

    def test_each_method_has_a_line_of_its_own(self):
        member = self.single("--audit-log-reads")
        learn_messages(self.directory)
        client = self.enterContext(contextlib.closing(Client(member)))
        files = [importlib.import_module(f"{name}_pb2").DESCRIPTOR
                 for name in ("rpc", "v3lock", "v3election", "inspect")]
        methods = [f"/{service.full_name}/{method.name}" for file in files
                   for service in file.services_by_name.values() for method in service.methods]
        for method in methods:
            with self.subTest(method):
                # Most methods refuse an empty request, and that has a line too.
                request = {"create_request": {"key": b"a"}} if method.endswith("/Watch") else {}
                call = client.stream(method, request)
                member.audit.await_more()
                call.cancel()


if __name__ == "__main__":
    main()
