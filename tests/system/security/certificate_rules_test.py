"""Offers generated chains of certificates to etcd and to Quorate, in both roles, and compares who
gets in.

    scripts/test tests/system/security/certificate_rules_test.py [--seed N] [--cases N]

QUORATE_PEERS names etcd 3.4 or 3.5. The clients of v2 serve here, because they report a
failed handshake at once.

Where Go and OpenSSL may disagree, `openssl verify` is a second oracle. Those cases need a mount
namespace, for their host names.
"""

import collections
import contextlib
import http.client
import http.server
import os
import random
import ssl
import subprocess
import sys
import tempfile
import threading

import chains
import odd_chains
from support.cluster import kept_in_sight
from support.cluster_member import ClusterMember
from support.ctl import run_ctl
from support.etcd import require
from support.namespaces import enter_namespaces
from support.ports import free_port
from support.program import arguments
from support.waiting import WAIT_SECONDS, Wrong
from support.x509_writer import Certificate, certificates_pem, key_pem, revocation_list

ETCD = require("etcd")
DOCS = os.path.join(os.path.dirname(os.path.abspath(__file__)),
                    "../../../docs/reference/details.md")
# A server names all its CAs in each handshake, and that message has at most 64 KiB.
CASES_AT_ONCE = 100
OWN = Certificate("CN=own", ("P-256", "own"), names="IP:127.0.0.1", is_ca=True)


def write(path, content):
    with open("next", "wb") as file:
        file.write(content if isinstance(content, bytes) else content.encode())
    os.rename("next", path)


def write_files(case):
    write("shown.crt", certificates_pem(case.presented, case.style))
    write("shown.key", key_pem(case.presented[0], case.style, case.key_label))
    write("strict.pem", certificates_pem(case.presented) + key_pem(case.presented[0]))
    write("ca.crt", certificates_pem(case.trusted, case.style))
    write("list.crl", revocation_list(case.revoker, case.revoked))


class Store:
    """Two servers of one kind, and their command line. One server asks for the certificates of
    clients and peers. The other shows the certificate of the current case."""

    def __init__(self, name, program, ctl, allowed_host):
        self.name, self._ctl = name, ctl
        self._client_port, self._showing_port = free_port(), free_port()
        self.asking = self._member(
            program, "asking", self._client_port, "--cert-file=own.crt", "--key-file=own.key",
            "--trusted-ca-file=all.crt", "--client-crl-file=list.crl",
            f"--client-cert-allowed-hostname={allowed_host}",
            "--peer-cert-file=own.crt", "--peer-key-file=own.key", "--peer-trusted-ca-file=all.crt",
            "--peer-crl-file=list.crl", f"--peer-cert-allowed-cn={chains.ALLOWED_NAME}",
            "--experimental-peer-skip-client-san-verification", peer_scheme="https")
        self.showing = self._member(program, "showing", self._showing_port,
                                    "--cert-file=shown.crt", "--key-file=shown.key")

    def _member(self, program, role, tls_port, *flags, peer_scheme="http"):
        member = ClusterMember(program, ".", f"{self.name}-{role}", "--logger=zap", "--enable-v2",
                               "--heartbeat-interval=50", "--election-timeout=500", *flags)
        member.peer_url = member.peer_url.replace("http", peer_scheme)
        member.forms([member], f"--listen-client-urls={member.url},https://127.0.0.1:{tls_port}")
        return member

    def admits(self, case, port):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.set_ciphers("DEFAULT@SECLEVEL=0")
        context.load_cert_chain("strict.pem")
        if case.is_tls12:
            context.maximum_version = ssl.TLSVersion.TLSv1_2
        ports = {"client port": self._client_port,
                 "peer port": int(self.asking.peer_url.rpartition(":")[2])}
        connection = http.client.HTTPSConnection("127.0.0.1", ports[port], context=context,
                                                 timeout=WAIT_SECONDS)
        with contextlib.closing(connection), contextlib.suppress(ConnectionError, ssl.SSLError):
            connection.request("GET", "/version")
            return connection.getresponse().status == 200
        return False

    def _succeeds(self, url, *flags):
        done = run_ctl("--no-sync", f"--timeout={WAIT_SECONDS}s",
                       f"--total-timeout={WAIT_SECONDS}s", f"--endpoints={url}", *flags, "member",
                       "list", program=self._ctl, env={"ETCDCTL_API": "2"}, text=False)
        if done.returncode < 0:
            raise Wrong(f"{self._ctl} ended by signal {-done.returncode}: {done.stderr}")
        return done.returncode == 0

    def trusts(self, case, other):
        return self.trusts_port(case, other._showing_port)

    def trusts_port(self, case, port):
        return self._succeeds(f"https://{case.host}:{port}", "--ca-file=ca.crt")

    def gets_into(self, other):
        return self._succeeds(f"https://127.0.0.1:{other._client_port}", "--ca-file=own.crt",
                              "--cert-file=shown.crt", "--key-file=shown.key")


def results_of(case, etcd, quorate):
    """Returns {place: (etcd accepts, Quorate accepts)}."""
    results = {port: (etcd.admits(case, port), quorate.admits(case, port))
               for port in ("client port", "peer port")}
    trusted_by_go = etcd.trusts(case, etcd)
    results["command line"] = trusted_by_go, quorate.trusts(case, etcd)
    # Quorate does not show a certificate with SHA-1, even if the client trusts it as it is.
    if all(each.digest != "SHA1" for each in case.presented):
        results["shown by the server"] = trusted_by_go, etcd.trusts(case, quorate)
        results["shown by the command line"] = results["client port"][0], quorate.gets_into(etcd)
    return results


@contextlib.contextmanager
def running_stores(options, ca_bundle, allowed_host=chains.ALLOWED_HOST):
    """Yields etcd and Quorate, in a new working directory. `ca_bundle` is a PEM file's text."""
    with tempfile.TemporaryDirectory(prefix="quorate-chains-") as directory:
        os.chdir(directory)
        write_files(chains.Case([OWN], [OWN], OWN))
        write("own.crt", certificates_pem([OWN]))
        write("own.key", key_pem(OWN))
        write("all.crt", ca_bundle)
        etcd = Store("etcd", ETCD, ETCD + "ctl", allowed_host)
        quorate = Store("quorate", options.server, options.ctl, allowed_host)
        members = [etcd.asking, etcd.showing, quorate.asking, quorate.showing]
        with kept_in_sight(members):
            for member in members:
                member.start()
            yield etcd, quorate
            for member in members:
                member.check_alive()


def run(cases, options):
    """Yields the results of each case."""
    for first in range(0, len(cases), CASES_AT_ONCE):
        some = cases[first:first + CASES_AT_ONCE]
        ca_bundle = "".join(certificates_pem(each.trusted, each.style) for each in some)
        with running_stores(options, ca_bundle) as (etcd, quorate):
            for case in some:
                write_files(case)
                yield results_of(case, etcd, quorate)


def compare_random_cases(options):
    cases = chains.random_cases(random.Random(options.seed), options.cases)
    accepted, wrong = collections.Counter(), []
    for number, results in enumerate(run(cases, options)):
        accepted.update(place for place, (by_etcd, _) in results.items() if by_etcd)
        different = {place: "etcd" if by_etcd else "Quorate"
                     for place, (by_etcd, by_quorate) in results.items() if by_etcd != by_quorate}
        if different:
            wrong.append(f"case {number}, accepted only by {different}\n  {cases[number]}")
    print(f"of {len(cases)} chains, etcd accepts {dict(accepted)}")
    for place in "client port", "peer port", "command line":
        if not 0.2 < accepted[place] / len(cases) < 0.8:
            wrong.append(f"the cases prove little, because nearly all fare alike on the {place}")
    return wrong


def compare_differing_cases(options):
    rows = list(chains.differing_cases())
    with open(DOCS, encoding="utf-8") as page:
        docs = page.read()
    wrong = []
    for number, results in enumerate(run([row[1] for row in rows], options)):
        words, case, place, is_accepted = rows[number]
        if results[place] != (not is_accepted, is_accepted):
            wrong.append(f"{words}: on the {place}, etcd and Quorate: {results[place]}\n  {case}")
        if words not in docs:
            wrong.append(f'docs/reference/details.md lacks the difference "{words}"')
    return wrong


def check_cases_of_newer_go(options):
    rows = list(chains.cases_of_newer_go())
    has_newer_go = b"go1.19" not in subprocess.check_output([ETCD, "--version"])
    wrong = []
    for number, results in enumerate(run([row[0] for row in rows], options)):
        case, is_accepted = rows[number]
        if results["peer port"] != (is_accepted or not has_newer_go, is_accepted):
            wrong.append(f"on the peer port, etcd and Quorate: {results['peer port']}\n  {case}")
    return wrong


class MemberList(http.server.BaseHTTPRequestHandler):
    """Shows the current certificate, also one that etcd or Quorate would refuse to load."""

    def handle(self):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.set_ciphers("DEFAULT@SECLEVEL=0")
        context.load_cert_chain("strict.pem")
        with contextlib.suppress(OSError), context.wrap_socket(self.request, True) as connection:
            with connection.makefile("rb") as request:
                while request.readline().strip():
                    pass
            connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Length: 14\r\n\r\n{"members":[]}')


@contextlib.contextmanager
def showing_port():
    with http.server.HTTPServer(("127.0.0.1", 0), MemberList) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_port
        server.shutdown()


def openssl_accepts(*flags):
    return subprocess.run(
        ["openssl", "verify", "-auth_level", "2", "-partial_chain", "-trusted", "ca.crt",
         "-untrusted", "shown.crt", *flags, "shown.crt"],
        capture_output=True, check=False).returncode == 0


def expected_of(odd, ask_etcd, *openssl_flags):
    """Quorate accepts what Go accepts or OpenSSL accepts, but no host against the constraints."""
    if not odd.is_host_allowed:
        return False
    by_go = odd.by_go(ask_etcd())
    return True if by_go or openssl_accepts(*openssl_flags) else by_go


def odd_results(odd, etcd, quorate, port):
    """Yields (place, whether Quorate must accept or None if unknown, whether it accepts)."""
    case = odd.case
    expected = expected_of(odd, lambda: etcd.trusts_port(case, port), "-purpose", "sslserver",
                           "-verify_hostname", case.host)
    yield "command line", expected, quorate.trusts_port(case, port)
    if odd.has_odd_root() or case.host != odd_chains.HOST:
        return
    # --client-cert-allowed-hostname is a check apart from the chain's: Go's or OpenSSL's match of a
    # SAN is enough. So the oracles count only where both find the host.
    leaf = case.presented[0]
    do_both_match = leaf.names == "DNS:" + case.host and "version" not in (leaf.raw_fields or {})
    if do_both_match or not odd.is_host_allowed:
        expected = expected_of(odd, lambda: etcd.admits(case, "client port"), "-purpose",
                               "sslclient")
        yield "client port", expected, quorate.admits(case, "client port")


def compare_odd_cases(options):
    cases = list(odd_chains.all_cases(random.Random(options.seed), options.cases // 10))
    accepted, wrong = 0, []
    for first in range(0, len(cases), 3 * CASES_AT_ONCE):
        some = cases[first:first + 3 * CASES_AT_ONCE]
        # etcd does not start with a CA that it cannot parse.
        roots = [each.case.trusted[0] for each in some if not each.has_odd_root()]
        with (running_stores(options, certificates_pem(roots), odd_chains.HOST) as stores,
              showing_port() as port):
            for odd in some:
                write_files(odd.case)
                for place, expected, is_accepted in odd_results(odd, *stores, port):
                    accepted += place == "command line" and is_accepted
                    if expected not in (None, is_accepted):
                        wrong.append(f"{'accepted' if is_accepted else 'refused'} on the {place}: "
                                     f"{odd}")
    print(f"of {len(cases)} odd chains, the command line accepts {accepted}")
    if not 0.2 < accepted / len(cases) < 0.8:
        wrong.append("the odd cases prove little, because nearly all fare alike")
    return wrong


def use_own_hosts():
    """Returns False if the system refuses a mount namespace."""
    if not enter_namespaces("--mount"):
        print("skipped: the odd chains need a mount namespace")
        return False
    with tempfile.NamedTemporaryFile("w", encoding="ascii") as hosts:
        print("127.0.0.1 localhost", odd_chains.HOST, odd_chains.SHORT_HOST, file=hosts, flush=True)
        subprocess.run(["mount", "--bind", hosts.name, os.path.realpath("/etc/hosts")], check=True)
    return True


def main():
    options = arguments("ctl", has_seed=True, cases=300)
    has_own_hosts = use_own_hosts()
    wrong = (compare_random_cases(options) + compare_differing_cases(options)
             + check_cases_of_newer_go(options)
             + (compare_odd_cases(options) if has_own_hosts else []))
    if wrong:
        print("\n".join(wrong))
        print(f"{len(wrong)} differences")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
