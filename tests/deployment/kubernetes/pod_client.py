"""A client of the chart's pods, which remembers its acknowledged writes."""

import contextlib
import http.client
import itertools
import json
import threading

from kubelet import WAIT_SECONDS
from kubernetes_test import expect
from support.encoding import b64
from support.waiting import wait_for

LOAD = {"key": b64("load/"), "range_end": b64("load0")}


class Client:
    """Writes new keys through each ready pod in turn."""

    def __init__(self, kubelet, domain, tls=None, password=None):
        self._kubelet, self._domain, self._tls, self._password = kubelet, domain, tls, password
        self._numbers = itertools.count()
        self._token = ""
        self.acknowledged = []

    def send(self, name, path, body, token=""):
        # A service leads to a pod's address, whatever DNS has.
        pod = self._kubelet.pods().get(name)
        host = pod.address if pod and not self._tls else f"{name}.{self._domain}"
        connection = (http.client.HTTPSConnection(host, 2379, timeout=10, context=self._tls)
                      if self._tls else http.client.HTTPConnection(host, 2379, timeout=10))
        with contextlib.closing(connection):
            connection.request("POST", f"/v3/{path}", json.dumps(body),
                               {"Authorization": token} if token else {})
            return json.load(connection.getresponse())

    def attempt(self, name, path, body):
        with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
            response = self.send(name, path, body, self._token)
            if "header" in response:
                return response
            if self._password:
                login = {"name": "root", "password": self._password}
                self._token = self.send(name, "auth/authenticate", login).get("token", "")
        return None

    def ask(self, name, path, body):
        return wait_for(f"{name} responds to {path}", lambda: self.attempt(name, path, body),
                        WAIT_SECONDS, pause=0.2)

    def _write(self, is_over):
        while not is_over.wait(0.2):
            ready = sorted(name for name, pod in self._kubelet.pods().items() if pod.is_ready)
            number = next(self._numbers)
            key = b64(f"load/{number}")
            if ready and self.attempt(ready[number % len(ready)], "kv/put", {"key": key}):
                self.acknowledged.append(key)

    @contextlib.contextmanager
    def writing(self):
        """Writes succeed before the block and after it."""
        def await_more():
            count = len(self.acknowledged) + 5
            wait_for("writes succeed", lambda: len(self.acknowledged) >= count, WAIT_SECONDS)
        is_over = threading.Event()
        writer = threading.Thread(target=self._write, args=[is_over], daemon=True)
        writer.start()
        try:
            await_more()
            yield
            await_more()
        finally:
            is_over.set()
            writer.join()

    @contextlib.contextmanager
    def keeping_the_quorum(self):
        """After the end of each pod, the others take a write before its successor starts."""
        def write():
            key = b64(f"load/{next(self._numbers)}")
            wait_for("the other pods have a quorum", lambda: any(
                self.attempt(name, "kv/put", {"key": key})
                for name, pod in self._kubelet.pods().items() if pod.is_ready), pause=0.2)
            self.acknowledged.append(key)
        earlier, self._kubelet.after_stop = self._kubelet.after_stop, write
        try:
            with self.writing():
                yield
        finally:
            self._kubelet.after_stop = earlier

    def check(self, prefix, count):
        """These pods are the voters, and each has every write. Returns the members' ids."""
        names = [f"{prefix}-{number}" for number in range(count)]

        def voters():
            pods = self._kubelet.pods()
            if sorted(pods) != names or not all(pod.is_ready for pod in pods.values()):
                return None
            members = self.ask(names[0], "cluster/member/list", {})["members"]
            ids = {each.get("name", ""): each["ID"] for each in members}
            has_learner = any(each.get("isLearner") for each in members)
            return sorted(ids) == names and not has_learner and ids
        ids = wait_for(f"{names} are ready and vote", voters, WAIT_SECONDS, pause=0.5)
        acknowledged = set(self.acknowledged)  # more may come while the members are asked
        for name in names:
            found = {each["key"] for each in self.ask(name, "kv/range", LOAD).get("kvs", [])}
            expect(found >= acknowledged, f"{name} lacks {acknowledged - found}")
        return ids
