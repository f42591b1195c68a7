"""Which certificates a member takes from other members, on its peer port and when it dials. The
test has a network and an /etc/hosts of its own."""

import contextlib
import http.client
import json
import os
import socket
import ssl
import sys

from support import own_names
from support.certificates import issue, make_ca, revoke
from support.cluster import kept_in_sight
from support.cluster_member import ClusterMember
from support.ports import free_port
from support.program import arguments
from support.waiting import WAIT_SECONDS, Wrong, wait_for

HOSTS = "127.0.0.5 five.pods.test alias.test\n127.0.0.6 six.test\n"
SKIP = "--peer-skip-client-san-verification"


def make_certificates():
    for ca in ("ca", "other-ca"):
        make_ca(".", ca)
    for name in ("member", "application", "revoked"):
        issue(".", name, "ca", f"IP:127.0.0.1,DNS:{name}.test")
    issue(".", "foreign", "other-ca", "IP:127.0.0.1")
    issue(".", "by-ip", "ca", "IP:127.0.0.5")
    issue(".", "by-name", "ca", "DNS:alias.test")
    issue(".", "by-wildcard", "ca", "DNS:*.pods.test")


@contextlib.contextmanager
def running(program, name, *flags, other_port=None):
    """Runs one member. With `other_port`, it dials a second member on that port."""
    member = ClusterMember(program, ".", name, "--peer-cert-file=member.crt",
                           "--peer-key-file=member.key", "--peer-trusted-ca-file=ca.crt", *flags)
    member.peer_url = member.peer_url.replace("http:", "https:")
    other = f",other=https://127.0.0.1:{other_port}" if other_port else ""
    member.advertises(member.peer_url)
    with kept_in_sight([member]):
        member.spawn(f"--initial-cluster={name}={member.peer_url}{other}")
        member.await_line("serving peer traffic")
        yield member


def gets_in(member, name, source):
    context = ssl.create_default_context(cafile="ca.crt")
    context.load_cert_chain(f"{name}.crt", f"{name}.key")
    connection = http.client.HTTPSConnection(member.peer_url.removeprefix("https://"),
                                             context=context, timeout=WAIT_SECONDS,
                                             source_address=(source, 0))
    with contextlib.closing(connection), contextlib.suppress(ConnectionError, ssl.SSLError):
        connection.request("GET", "/version")
        return connection.getresponse().status == 200
    return False


def expect(is_so, what):
    if not is_so:
        raise Wrong(f"not so: {what}")


def refusal_of(member, name):
    member.await_line(f'"common-name":"{name}"')
    return next(json.loads(line) for line in member.log().splitlines()
                if f'"common-name":"{name}"' in line)


def a_certificate_must_fit_its_address(program):
    with running(program, "checking") as member:
        for name in ("by-ip", "by-name", "by-wildcard"):
            expect(gets_in(member, name, "127.0.0.5"), f"{name} gets in from its address")
            expect(not gets_in(member, name, "127.0.0.6"), f"{name} stays out from another one")
            expect(SKIP in refusal_of(member, name)["error"], "the refusal names the flag")
        expect(refusal_of(member, "by-ip")["ip-addresses"] == ["127.0.0.5"], "addresses are logged")
        expect(refusal_of(member, "by-name")["dns-names"] == ["alias.test"], "names are logged")
        expect(not gets_in(member, "foreign", "127.0.0.1"), "another authority stays out")
        expect("unknown authority" in refusal_of(member, "foreign")["error"],
               "the reason is logged")


def the_check_can_be_skipped(program):
    for flag in (SKIP, f"--experimental-{SKIP[2:]}"):
        with running(program, flag[2:], flag) as member:
            expect(gets_in(member, "by-ip", "127.0.0.6"), f"{flag} lets any address in")


def a_silent_name_server_holds_up_nobody_else(program):
    with own_names.name_server() as name_server, running(program, "waiting") as member:
        name_server.settimeout(WAIT_SECONDS)
        context = ssl.create_default_context(cafile="ca.crt")
        context.load_cert_chain("by-name.crt", "by-name.key")
        port = int(member.peer_url.rpartition(":")[2])
        plain = socket.create_connection(("127.0.0.1", port), source_address=("127.0.0.7", 0))
        with context.wrap_socket(plain, server_hostname="127.0.0.1"):
            name_server.recv(4096)
            expect(gets_in(member, "by-ip", "127.0.0.5"), "others get in during a lookup")


def is_spoken_to(listener, name):
    """Whether the member that dials next sends a request to a server with this certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(f"{name}.crt", f"{name}.key")
    plain, _ = listener.accept()
    plain.settimeout(WAIT_SECONDS)
    with plain, contextlib.suppress(ConnectionError, ssl.SSLError):
        with context.wrap_socket(plain, server_side=True) as connection:
            return connection.recv(1) != b""
    return False


def check_dialling(program, flag, refused, reason):
    port = free_port()
    with running(program, flag[2:].partition("=")[0], flag, other_port=port) as member:
        with socket.create_server(("127.0.0.1", port)) as listener:
            listener.settimeout(WAIT_SECONDS)

            def is_refused_and_logged():
                expect(not is_spoken_to(listener, refused), f"{flag} holds when dialling")
                return any(reason in line and f"{refused}.test" in line
                           for line in member.log().splitlines())
            wait_for("the log has the reason and the names", is_refused_and_logged)
            wait_for("a good certificate is taken", lambda: is_spoken_to(listener, "member"))


def the_rules_hold_when_a_member_dials(program):
    check_dialling(program, "--peer-cert-allowed-cn=member", "application", "allowed CNs")
    check_dialling(program, "--peer-cert-allowed-hostname=member.test", "application", "host names")
    revoke(".", "revoked", "ca", "list.crl")
    check_dialling(program, "--peer-crl-file=list.crl", "revoked", "revoked in")


def main():
    program = arguments().server
    own_names.use_own_names(HOSTS)
    os.chdir(own_names.folder())
    make_certificates()
    for check in (a_certificate_must_fit_its_address, the_check_can_be_skipped,
                  a_silent_name_server_holds_up_nobody_else, the_rules_hold_when_a_member_dials):
        print(check.__name__, flush=True)
        check(program)
    return 0


if __name__ == "__main__":
    sys.exit(own_names.run_inside(main))
