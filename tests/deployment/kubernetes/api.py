"""A client of the API server, and a light load with a watch."""

import base64
import http.client
import itertools
import json
import ssl
import threading

import yaml
from node import WAIT_SECONDS
from support.waiting import Wrong, wait_for

CONFIG_MAPS = "/api/v1/namespaces/load/configmaps"
UNAVAILABLE = (OSError, http.client.HTTPException)
PAUSE_SECONDS = 0.1  # between two writes of the load


class Api:
    def __init__(self, node):
        self._address = node.address
        settings = yaml.safe_load(node.file("/etc/kubernetes/super-admin.conf").read_text())
        user = settings["users"][0]["user"]
        identity = node.file("/var/root/admin.pem")
        identity.write_bytes(b"".join(base64.b64decode(user[f"client-{part}-data"])
                                      for part in ("certificate", "key")))
        self._tls = ssl.create_default_context(cafile=node.file("/etc/kubernetes/pki/ca.crt"))
        self._tls.load_cert_chain(identity)

    def send(self, method, path, body=None):
        connection = http.client.HTTPSConnection(self._address, 6443, context=self._tls,
                                                 timeout=WAIT_SECONDS)
        connection.request(method, path, body and json.dumps(body),
                           {"Content-Type": "application/json"})
        return connection.getresponse()

    def ask(self, method, path, body=None, also=()):
        """Returns the response's body. Repeats the request while the store is unavailable."""
        status = text = None

        def has_responded():
            nonlocal status, text
            with self.send(method, path, body) as response:
                status, text = response.status, response.read()
            return status < 500 and status != 429
        wait_for(f"{method} {path}", has_responded, WAIT_SECONDS)
        if status >= 300 and status not in also:
            raise Wrong(f"{method} {path} gets {status} {text[:1000]}")
        return json.loads(text) if text.startswith(b"{") else text.decode()

    def create(self, path, body):
        """The server refuses invalid values and unknown fields."""
        self.ask("POST", path + "?fieldValidation=Strict", body, also=[409])

    def versions(self):
        """Returns the resource version of each object of the load, and that of the list."""
        found = self.ask("GET", CONFIG_MAPS)
        return ({item["metadata"]["name"]: int(item["metadata"]["resourceVersion"])
                 for item in found["items"]}, int(found["metadata"]["resourceVersion"]))

    def watch(self, version):
        """Yields the events of the load's objects after a resource version."""
        with self.send("GET", f"{CONFIG_MAPS}?watch=1&resourceVersion={version}") as response:
            if response.status != 200:
                raise http.client.HTTPException(response.status)
            yield from map(json.loads, response)


class Load:
    """Creates one object after the other, and watches them."""

    def __init__(self, api, prefix):
        self._api, self._prefix = api, prefix
        self.acknowledged = {}  # name: resource version
        self.failed_count = 0
        self._heard = {}
        self._faults = []
        self._stopped = threading.Event()
        self._writer = threading.Thread(target=self._write, daemon=True)
        threading.Thread(target=self._watch, args=[api.versions()[1]], daemon=True).start()
        self._writer.start()

    def _write(self):
        for number in itertools.count():
            if self._stopped.wait(PAUSE_SECONDS):
                return
            name = f"{self._prefix}-{number}"
            body = {"metadata": {"name": name}, "data": {"text": name * 50}}
            try:
                with self._api.send("POST", CONFIG_MAPS, body) as response:
                    made = json.load(response)
                if response.status == 201:
                    self.acknowledged[name] = int(made["metadata"]["resourceVersion"])
                    continue
            except UNAVAILABLE:
                pass
            self.failed_count += 1

    def _watch(self, version):
        while not self._stopped.wait(PAUSE_SECONDS):
            try:
                for event in self._api.watch(version):
                    metadata = event["object"]["metadata"]
                    if event["type"] != "ADDED" or int(metadata["resourceVersion"]) <= version:
                        self._faults.append(f"after version {version}, the watch gets {event}")
                        return
                    version = self._heard[metadata["name"]] = int(metadata["resourceVersion"])
            except UNAVAILABLE:
                pass

    def check(self):
        """Writes go on. The list has each acknowledged object, and the watch each listed one."""
        count = len(self.acknowledged)
        wait_for("writes succeed", lambda: len(self.acknowledged) >= count + 10, WAIT_SECONDS)
        acknowledged = dict(self.acknowledged)
        listed = {name: version for name, version in self._api.versions()[0].items()
                  if name.startswith(self._prefix)}
        if lost := acknowledged.items() - listed.items():
            raise Wrong(f"acknowledged objects are lost: {sorted(lost)}")
        wait_for("the watch has every object",
                 lambda: self._faults or listed.items() <= dict(self._heard).items(), WAIT_SECONDS)
        if self._faults:
            raise Wrong(self._faults[0])

    def stop(self):
        self._stopped.set()
        self._writer.join()
