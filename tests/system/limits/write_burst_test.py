"""Large writes that together exceed the memory for uploads wait for their turn. None is refused."""

import concurrent.futures
import contextlib
import json
import threading

from support.cases.member_case import MemberCase, main
from support.encoding import key_value

MEMORY = 32 << 20  # a quarter of it is for uploads
CLIENTS = 16
VALUE = "v" * 750_000
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
WRITES = [("PUT", "/kv/a", VALUE, {}),
          ("POST", "/v3/kv/put", json.dumps(key_value("a", VALUE)), {}),
          ("PUT", "/v2/keys/a?noValueOnSuccess=true", f"value={VALUE}", FORM)]


class WriteBurst(MemberCase):
    def burst(self, threads):
        server = self.single(f"--client-memory-bytes={MEMORY}", f"--client-threads={threads}",
                             "--enable-v2")

        def write(method, path, body, headers):
            with contextlib.closing(server.new_connection(60)) as client:
                client.connect()
                together.wait()
                client.request(method, path, body, headers)
                response = client.getresponse()
                return response.status, response.read()

        together = threading.Barrier(CLIENTS, timeout=60)
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            for request in WRITES:
                for writing in [pool.submit(write, *request) for _ in range(CLIENTS)]:
                    status, body = writing.result()
                    self.assertLess(status, 300, (request[1], body))

    def test_on_the_main_thread(self):
        self.burst(threads=0)

    def test_on_a_connection_thread(self):
        self.burst(threads=1)


if __name__ == "__main__":
    main()
