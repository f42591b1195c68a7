"""scripts/cluster starts three members, stops them, starts them again, and leaves nothing behind.
"""

import json
import os
import random
import socket
import subprocess
import sys
import tempfile
import urllib.request

from support.ports import reserve


def is_free(port):
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # ended connections linger
        try:
            probe.bind(("127.0.0.1", port))
            return True
        except OSError:
            return False


def first_port():
    """Reserves the ports for three members: two adjacent ports each, 100 apart."""
    while True:
        port = random.randrange(20000, 30000)
        if all(reserve(port + 100 * number + i) for number in range(3) for i in range(2)):
            return port


def ask(port, path, request):
    url = f"http://127.0.0.1:{port}/v3/kv/{path}"
    with urllib.request.urlopen(url, json.dumps(request).encode(), timeout=60) as response:
        return json.load(response)


def main():
    script, server = sys.argv[1:]
    port = first_port()
    with tempfile.TemporaryDirectory(prefix="quorate-script-") as directory:
        environment = {**os.environ, "QUORATE": os.path.abspath(server), "FIRST_PORT": str(port)}

        def cluster(*words):
            subprocess.run([script, *words], cwd=directory, env=environment, check=True)
        try:
            cluster("start")
            ask(port, "put", {"key": "YQ==", "value": "Yg=="})
            cluster("stop")
            assert is_free(port), "a member still runs"
            cluster("start")
            found = ask(port + 200, "range", {"key": "YQ=="})["kvs"]
            assert found[0]["value"] == "Yg==", found
        finally:
            cluster("wipe")
        assert is_free(port), "a member still runs"
        assert not os.listdir(directory), "something is left"


if __name__ == "__main__":
    sys.exit(main())
