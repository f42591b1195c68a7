"""Nothing in a request is accepted and then ignored. Each field of proto/, each metadata key and
each parameter of v2 has a check in request_fields/ that shows its effect, or stands in
WITHOUT_EFFECT with the reason. A new one that is in neither group fails this test."""

import pathlib
import re
import sys
import tempfile

from request_fields import cluster, inspection, keys, metadata, queues, users, v2
from request_fields.checks import Server
from support.clients import messages
from support.clients.grpc_calls import learn_messages
from support.cluster import QUICK, kept_in_sight, start_all
from support.cluster_member import make_members
from support.program import arguments
from support.waiting import expect

SOURCES = pathlib.Path(__file__).resolve().parents[2] / "server"

WITHOUT_EFFECT = {
    "LeaderKey.name": "The key names the election already; etcd does not read the field either.",
    "AuthUserAddRequest.hashedPassword": "It belongs to the log's entry. Beside a password it is "
    "replaced by the hash of that password, as in etcd; without a password it is refused.",
    "AuthUserChangePasswordRequest.hashedPassword": "The same.",
    "v2:sorted": "Listings are always sorted.",
}
SHOWN_ELSEWHERE = {
    "metadata:grpc-encoding": "tests/system/conformance/cases/grpc_protocol.py",
    "metadata:user-agent": "tests/system/security/revoked_clients_test.py",
    "ListRequest.serializable": "tests/system/inspect/inspect_members_test.py",
    "OverviewRequest.ask_members": "tests/system/inspect/inspect_members_test.py",
}
# These headers belong to HTTP itself.
NO_METADATA = {"content-type"}


def fields_of(message, seen):
    for field in message.fields:
        name = f"{message.name}.{field.name}"
        if name not in seen:
            seen.add(name)
            if field.message_type is not None:
                fields_of(field.message_type, seen)


def everything_accepted():
    """Metadata keys and parameters have no schema: they are taken from the code that reads them."""
    names = set()
    for request in messages.request_descriptors():
        fields_of(request, names)
    for file in ("v3/rpc/grpc_call.cc", "v3/gateway/gateway_reply.cc"):
        found = re.findall(r'headers->(?:find|has)\("(?:grpc-metadata-)?([^"]+)"',
                           (SOURCES / file).read_text())
        names |= {f"metadata:{key}" for key in set(found) - NO_METADATA}
    found = re.findall(r'parameters\.\w+\("(\w+)"',
                       (SOURCES / "v2/key_request.cc").read_text())
    return names | {f"v2:{name}" for name in found}


def main():
    args = arguments()
    # The last check takes the quorum away.
    checks = [check for module in (keys, inspection, queues, v2, users, metadata, cluster)
              for check in vars(module).values() if hasattr(check, "shows")]
    with tempfile.TemporaryDirectory(prefix="quorate-fields-") as directory:
        learn_messages(directory)
        listed = {name for check in checks for name in check.shows}
        listed |= {*WITHOUT_EFFECT, *SHOWN_ELSEWHERE}
        expect("accepted, but in no list", everything_accepted() - listed, set())
        expect("listed, but not accepted", listed - everything_accepted(), set())
        members = make_members(args.server, directory, ("a",), *QUICK, "--bcrypt-cost=4",
                               "--experimental-watch-progress-notify-interval=100ms")
        with kept_in_sight(members):
            start_all(members)
            server = Server(members[0])
            for check in checks:
                server.sent.clear()
                check(server)
                expect(f"listed, but not sent by {check.__name__}",
                       check.shows - server.sent, set())
    print(f"{len(listed)} fields, keys and parameters are accounted for")


if __name__ == "__main__":
    sys.exit(main())
