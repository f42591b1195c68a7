"""Shell scripts around curl and v2: how services find each other and share jobs."""

import shutil
import sys

from client_test import ClientTest, main, run, skip

CURL = shutil.which("curl") or skip("no curl")
BASH = shutil.which("bash") or skip("no bash")


class Scripts(ClientTest):
    def script(self, text):
        """Runs the script and returns its output."""
        head = f"""set -euo pipefail
            keys=http://127.0.0.1:{self.server.client_port}/v2/keys/{self.prefix.rstrip('/')}
            curl() {{ command curl -sS "$@"; }}
            value() {{ sed -E 's/.*"node":\\{{[^}}]*"value":"([^"]*)".*/\\1/'; }}
        """
        done = run([BASH, "-c", head + text])
        self.assertEqual(done.returncode, 0, done.stderr.decode())
        return done.stdout.decode()

    def test_registration(self):
        """A service registers its address while it runs; a proxy reads the list."""
        self.assertEqual(self.script("""
            curl -XPUT $keys/web/1 -d value=10.0.0.1:80 -d ttl=60 >/dev/null
            curl -XPUT $keys/web/2 --data-urlencode 'value=10.0.0.2:80 & more' -d ttl=60 >/dev/null
            curl -XPUT $keys/web/1 -d ttl=60 -d refresh=true -d prevExist=true >/dev/null
            curl "$keys/web?sorted=true" | grep -o '"value":"[^"]*"'
        """), '"value":"10.0.0.1:80"\n"value":"10.0.0.2:80 \\u0026 more"\n')

    def test_wait_for_configuration(self):
        """A long poll that begins before the change, and one that begins after it."""
        self.assertEqual(self.script("""
            curl -XPUT $keys/config -d value=old >/dev/null
            index=$(curl -I $keys/config | sed -nE 's/^X-Etcd-Index: ([0-9]+).*/\\1/p')
            curl "$keys/config?wait=true&waitIndex=$((index + 1))" | value &
            curl -XPUT $keys/config -d value=new >/dev/null
            wait
            curl "$keys/config?wait=true&waitIndex=$((index + 1))" | value
        """), "new\nnew\n")

    def test_jobs(self):
        """Only the first worker that deletes a job gets the job."""
        self.assertEqual(self.script("""
            for job in a b c; do curl -XPOST $keys/jobs -d value=$job >/dev/null; done
            first=$(curl "$keys/jobs?sorted=true" | grep -oE '/[0-9]{20}"' | head -1 | tr -d '/"')
            curl -XDELETE "$keys/jobs/$first?prevValue=a" -o /dev/null -w '%{http_code} '
            curl -XDELETE "$keys/jobs/$first?prevValue=a" -o /dev/null -w '%{http_code} '
            curl "$keys/jobs?sorted=true" | grep -o '"value"' | wc -l
        """), "200 404 2\n")

    def test_stream(self):
        """Every change on a line of its own."""
        self.assertEqual(self.script("""
            exec 3< <(command curl -sN "$keys?wait=true&recursive=true&stream=true" -D -)
            while read -r line <&3 && [ "$line" != $'\\r' ]; do :; done
            for n in 1 2 3; do curl -XPUT $keys/$n -d value=$n >/dev/null; done
            for n in 1 2 3; do read -r line <&3; value <<<"$line"; done
            kill $!
        """), "1\n2\n3\n")


if __name__ == "__main__":
    sys.exit(main(flags=["--enable-v2=true"]))
