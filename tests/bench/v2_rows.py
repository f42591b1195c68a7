"""Version 2 over HTTP/1.1 with keep-alive: rates, waking watchers, memory of many nodes."""

import re
import resource
import select
import socket
import statistics
import subprocess
import time

FORM = "content-type: application/x-www-form-urlencoded"
CONNECTIONS = 50
WATCHERS = 10_000
DIRECTORIES = 1000


def clients_cpu_seconds():
    """CPU seconds of all child processes that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def h2load(server, path, requests, method="GET", form=None, directory=None):
    """Returns requests per second, and CPU microseconds per request of the server and of h2load."""
    command = ["h2load", "--h1", "-n", str(requests), "-c", str(CONNECTIONS)]
    if form is not None:
        body = directory / "v2-form"
        body.write_text(form, encoding="ascii")
        command += ["-d", str(body), "-H", f":method: {method}", "-H", FORM]
    urls = [f"http://127.0.0.1:{server.port}{each}" for each in path]
    before, client_before = server.cpu_seconds(), clients_cpu_seconds()
    output = subprocess.run([*command, "-i", "-"], input="\n".join(urls), check=True, text=True,
                            capture_output=True).stdout
    cpu = server.cpu_seconds() - before
    good = int(re.search(r"status codes: (\d+) 2xx", output).group(1))
    if good != requests:
        raise RuntimeError(f"{server.name}: only {good} of {requests} requests succeeded")
    rate = float(re.search(r"([\d.]+) req/s", output).group(1))
    return rate, cpu / requests * 1e6, (clients_cpu_seconds() - client_before) / requests * 1e6


def measure_rates(servers, options, figures):
    """The servers take turns, because the machine's speed changes within seconds."""
    requests = 10_000 if options.quick else 50_000
    keys = [f"/v2/keys/services/{n % 10}/{n}" for n in range(1000)]
    form = {"method": "PUT", "form": "value=http://10.0.0.1:8080/health",
            "directory": options.bodies}
    for server in servers:
        h2load(server, keys, 50_000, **form)
    for name, more in (("set", form), ("get", {})):
        rounds = [[h2load(server, keys, requests, **more) for server in servers] for _ in range(9)]
        for server, runs in zip(servers, zip(*rounds)):
            rate, cpu, client_cpu = map(statistics.median, zip(*runs))
            title = f"version 2: {name}, {CONNECTIONS} connections"
            figures.add(title, server, rate, "/s", "up")
            figures.add(f"{title}, CPU", server, cpu, "us", "down")
            # h2load has one thread: at 100% no server can be measured as faster.
            figures.add(f"{title}, client busy", server, rate * client_cpu / 1e4, "%", None)


def open_watchers(server):
    """Opens long polls of one key, one per connection, and waits for their response headers."""
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    request = b"GET /v2/keys/leader?wait=true HTTP/1.1\r\nHost: a\r\n\r\n"
    watchers = []
    for _ in range(WATCHERS):
        watcher = socket.create_connection(("127.0.0.1", server.port))
        watcher.sendall(request)
        head = watcher.recv(4096)
        if b"200 OK" not in head:
            raise RuntimeError(f"{server.name} refuses a watcher: {head}")
        watchers.append(watcher)
    return watchers


def measure_wake(server, options, figures):
    """Measures the time from a set until the last watcher has its event. One process reads all."""
    times = []
    for _ in range(3):
        watchers = open_watchers(server)
        poll = select.epoll()
        for watcher in watchers:
            poll.register(watcher, select.EPOLLIN | select.EPOLLONESHOT)
        body = b"value=a"
        writer = socket.create_connection(("127.0.0.1", server.port))
        begin = time.monotonic()
        writer.sendall(b"PUT /v2/keys/leader HTTP/1.1\r\nHost: a\r\nContent-Type: "
                       b"application/x-www-form-urlencoded\r\nContent-Length: %d\r\n\r\n%s"
                       % (len(body), body))
        heard = 0
        while heard < WATCHERS:
            heard += len(poll.poll(maxevents=WATCHERS))
        times.append(time.monotonic() - begin)
        for each in (*watchers, writer):
            each.close()
    figures.add(f"version 2: {WATCHERS:,} long polls woken by one set", server, min(times) * 1e3,
                "ms", "down")


def measure_nodes(server, options, figures):
    nodes = 100_000 if options.quick else 1_000_000
    before = server.memory()
    directories = [f"/v2/keys/jobs/{n}" for n in range(DIRECTORIES)]
    rate, *_ = h2load(server, directories, nodes, "POST", "value=http://10.0.0.1:8080/health",
                      server.data.parent)
    title = f"version 2: {nodes // 1000}k new nodes"
    figures.add(title, server, rate, "/s", "up")
    figures.add(f"{title}, memory", server, (server.memory() - before) / 1e6, "MB", "down")
