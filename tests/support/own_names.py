"""Namespaces in which a test has its own loopback interface, /etc/hosts and name server. No other
program sees them, and they end with the test."""

import os
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
import threading

from support.namespaces import can_unshare, raise_loopback, unshare
from support.program import skip

TYPE_A, TYPE_SRV = 1, 33
INSIDE = "QUORATE_OWN_NAMES"  # the folder of files, in the environment of the second run


def run_inside(main, options=()):
    """Runs `main` in the namespaces, with further `options` of unshare. Returns the exit status of
    the whole program."""
    if INSIDE in os.environ:
        return main()
    folder = tempfile.mkdtemp(prefix="quorate-names-")
    options = ["--net", "--mount", *options]
    options += [] if os.geteuid() == 0 else ["--map-root-user"]
    try:
        if not can_unshare(*options):
            skip("no namespaces for network and mounts here")
        return subprocess.run([*unshare(*options), sys.executable, *sys.orig_argv[1:]], check=False,
                              env={**os.environ, INSIDE: folder}).returncode
    finally:
        shutil.rmtree(folder)


def folder():
    return os.environ[INSIDE]


def _replace_file(path, text):
    own = os.path.join(folder(), os.path.basename(path))
    with open(own, "w", encoding="ascii") as file:
        file.write(text)
    subprocess.run(["mount", "--bind", own, os.path.realpath(path)], check=True)


def use_own_names(hosts):
    """From now on, names resolve through `hosts` (an address and a name per line) and through a
    name server on 127.0.0.1."""
    raise_loopback()
    _replace_file("/etc/hosts", "127.0.0.1 localhost\n" + hosts)
    _replace_file("/etc/resolv.conf", "nameserver 127.0.0.1\n")
    _replace_file("/etc/nsswitch.conf", "hosts: files dns\n")


def name_server():
    """Returns the name server's socket. Nothing responds to the queries that arrive there."""
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 53))
    return server


def _encoded(name):
    return b"".join(bytes([len(part)]) + part.encode() for part in name.split(".")) + b"\0"


def _response(question, services, addresses):
    """Builds a DNS response (RFC 1035, 4.1, and RFC 2782). The query must have one name."""
    name_end = question.index(b"\0", 12) + 1

    def asked(table):
        return [value for name, value in table.items()
                if _encoded(name).lower() == question[12:name_end].lower()]
    records = {
        TYPE_SRV: [struct.pack("!3H", *(rank or (0, 0)), port) + _encoded(host)
                   for hosts in asked(services) for host, port, *rank in hosts],
        TYPE_A: [socket.inet_aton(address) for address in asked(addresses)],
    }
    kind, = struct.unpack_from("!H", question, name_end)
    flags = 0x8180 if any(records.values()) else 0x8183  # success, or no such name
    message = question[:2] + struct.pack("!5H", flags, 1, len(records.get(kind, [])), 0, 0)
    message += question[12:name_end + 4]
    for data in records.get(kind, []):
        message += struct.pack("!3HIH", 0xc00c, kind, 1, 60, len(data)) + data
    return message


def serve_services(services, addresses=None):
    """A name server that knows SRV records, {"_etcd-server._tcp.test": [("db1", 2380)]}, and
    addresses, {"db1": "127.0.0.1"}. A priority and a weight may follow the port."""
    server = name_server()

    def serve():
        while True:
            question, sender = server.recvfrom(4096)
            server.sendto(_response(question, services, addresses or {}), sender)
    threading.Thread(target=serve, daemon=True).start()
