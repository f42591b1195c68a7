"""Programs reach the gateway and v2 by a host name that the server does not know, directly and
through nginx. The server's rule for web pages must not take any of them for a browser."""

import json
import pathlib
import shutil
import subprocess
import urllib.request

from client_test import CLIENT_SECONDS, require_module, run
from support.cases.member_case import MemberCase, main
from support.clients.plain_client import curl
from support.own_names import run_inside, use_own_names
from support.ports import free_port
from support.program import skip
from support.waiting import wait_for

etcd = require_module("etcd")
etcd3gw = require_module("etcd3gw")
websocket = require_module("websocket")

WATCH = '{"create_request":{"key":"YQ=="}}'
NODE_PROGRAM = """
const [place, watch] = process.argv.slice(1);
(async () => {
  for (const [method, path, body] of [['POST', 'v3/kv/put', '{"key":"YQ=="}'],
    ['POST', 'v2/keys/node'], ['GET', 'v2/keys/node']]) {
    console.log((await fetch(`http://${place}/${path}`, {method, body})).status);
  }
  const socket = new (require('ws'))(`ws://${place}/v3/watch`);
  socket.on('open', () => socket.send(watch));
  socket.on('message', (text) => {
    console.log(JSON.parse(text).result.created);
    process.exit();
  });
})();
"""
NGINX = """
daemon off; master_process off; user root; pid nginx.pid; events {}
http {
  access_log off;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .;
  scgi_temp_path .;
  upstream members { server 127.0.0.1:%d; }
  server {
    listen 127.0.0.1:%d;
    location / {
      proxy_pass http://members;
      proxy_http_version 1.1;
      proxy_set_header Upgrade $http_upgrade;
      proxy_set_header Connection $http_connection;
      proxy_set_header Host %s;
    }
  }
}
"""


class ByHostName(MemberCase):
    def check_programs(self, port):
        place = f"db.test:{port}"
        curl("--fail", f"http://{place}/v3/kv/put", "-d", '{"key":"YQ==","value":"MQ=="}')
        self.assertEqual(etcd3gw.Etcd3Client("db.test", port, api_path="/v3/").get("a"), [b"1"])
        etcd.Client("db.test", port).write("/a", "2")
        with urllib.request.urlopen(f"http://{place}/v2/keys/a", timeout=CLIENT_SECONDS) as reply:
            self.assertEqual(json.load(reply)["node"]["value"], "2")

        # This library sends an Origin, which differs from the Host that nginx passes on.
        client = websocket.create_connection(f"ws://{place}/v3/watch", timeout=CLIENT_SECONDS)
        self.addCleanup(client.close)
        client.send(WATCH)
        self.assertTrue(json.loads(client.recv())["result"]["created"])

        done = run(["node", "-e", NODE_PROGRAM, place, WATCH])
        self.assertEqual(done.stdout.split(), [b"200", b"201", b"200", b"true"], done.stderr)

    def check_behind_nginx(self, host):
        member, port = self.single(), free_port()
        pathlib.Path(self.path("nginx.conf")).write_text(NGINX % (member.port, port, host))
        nginx = self.enterContext(subprocess.Popen(
            ["nginx", "-p", self.directory, "-c", "nginx.conf", "-e", "stderr"]))
        self.addCleanup(nginx.kill)
        wait_for("nginx listens", pathlib.Path(self.path("nginx.pid")).exists)
        self.check_programs(port)

    def test_directly(self):
        self.check_programs(self.single().port)

    def test_behind_nginx_that_names_its_upstream(self):
        self.check_behind_nginx("$proxy_host")

    def test_behind_nginx_that_passes_the_name_on(self):
        self.check_behind_nginx("$host")


def main_inside():
    use_own_names("127.0.0.1 db.test\n")
    main()


if __name__ == "__main__":
    if shutil.which("nginx") is None:
        skip("no nginx")
    if shutil.which("node") is None or run(["node", "-e", "require('ws')"]).returncode != 0:
        skip("no npm package ws where NODE_PATH points")
    raise SystemExit(run_inside(main_inside))
