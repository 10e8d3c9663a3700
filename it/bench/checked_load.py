"""An S3 client for plain HTTP that checks each answer, and needs so little CPU time that it can share the machine.

One thread serves all connections. The kernel discards the middle of each download without copying it.
"""
import collections
import contextlib
import re
import select
import socket
import time

from harness.checks import Failure, expect

CHECKED_BYTES, TIMEOUT_SECONDS = 64, 120
SUCCESS = re.compile(rb"HTTP/1\.1 200.*?\r\ncontent-length: *(\d+).*?\r\n\r\n", re.I | re.S)
DISCARDED = bytearray(1 << 20)

Request = collections.namedtuple("Request", "head body expected")
Round = collections.namedtuple("Round", "latencies seconds client_cpu_seconds")


def signed(client, method, key, content):
    """Returns the request that stores `content` with PUT, or expects it from GET."""
    head = f"{method} {client.presign(method, key)} HTTP/1.1\r\nHost: 127.0.0.1:{client.port}\r\n"
    if method == "PUT":
        return Request(f"{head}Content-Length: {len(content)}\r\n\r\n".encode(), content, b"")
    return Request(f"{head}\r\n".encode(), b"", content)


def send(link, poller, request):
    """Sends a request. Like the other generators, it yields when it has to wait for its socket."""
    rest = request.body[link.sendmsg([request.head, request.body]) - len(request.head) :]
    if rest:
        poller.modify(link, select.EPOLLOUT)
        while rest:
            yield
            rest = rest[link.send(rest) :]
        poller.modify(link, select.EPOLLIN)


def unless_closed(received):
    expect(received, "the server has closed a connection")
    return received


def receive(link, request):
    """Reads an answer, and checks its status, its length and its last bytes."""
    kept = b""
    while b"\r\n\r\n" not in kept:
        yield
        kept += unless_closed(link.recv(8192))
    head = SUCCESS.match(kept)
    if not head or int(head[1]) != len(request.expected):
        raise Failure(f"{request.head[:60]} has the answer {kept[:800]}")
    missing = head.end() + len(request.expected) - len(kept)
    while missing > CHECKED_BYTES:
        yield
        most = min(missing - CHECKED_BYTES, len(DISCARDED))
        missing -= unless_closed(link.recv_into(DISCARDED, most, socket.MSG_TRUNC))
    total = len(kept) + missing
    while len(kept) < total:
        yield
        kept += unless_closed(link.recv(total - len(kept)))
    if not kept.endswith(request.expected[-CHECKED_BYTES:]):
        raise Failure(f"{request.head[:60]} returns wrong bytes")


def run_round(port, requests, connections, seconds):
    """Starts requests in their order until none is left or the time is over, and waits for all their answers."""
    requests, latencies, sessions = iter(requests), [], {}
    began, cpu_before = time.monotonic(), time.process_time()

    def session(link):
        while (started := time.monotonic()) < began + seconds and (request := next(requests, None)):
            yield from send(link, poller, request)
            yield from receive(link, request)
            latencies.append(time.monotonic() - started)

    def resume(descriptor):
        try:
            next(sessions[descriptor])
        except StopIteration:
            poller.unregister(descriptor)
            del sessions[descriptor]

    with select.epoll() as poller, contextlib.ExitStack() as links:
        for _ in range(connections):
            link = links.enter_context(socket.create_connection(("127.0.0.1", port)))
            link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            link.setblocking(False)
            poller.register(link, select.EPOLLIN)
            sessions[link.fileno()] = session(link)
            resume(link.fileno())
        while sessions:
            events = poller.poll(TIMEOUT_SECONDS)
            expect(events, "the server does not answer")
            for descriptor, _ in events:
                resume(descriptor)
    return Round(sorted(latencies), time.monotonic() - began, time.process_time() - cpu_before)
