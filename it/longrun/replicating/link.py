"""A proxy between Spirula and a target, which counts the requests and injects faults."""
import collections
import contextlib
import random
import re
import socket
import struct
import threading
import time

SUBRESOURCE = re.compile(r"[?&](tagging|retention|legal-hold|versioning|versions|uploads|uploadId)\b")


class Link(contextlib.AbstractContextManager):
    """Passes HTTP requests to a port on this machine. `fault` is None or one of these words:

    cut      resets all connections, also in the middle of a request.
    stall    passes nothing in either direction, and closes nothing.
    swallow  lets the target carry out every other write, and resets the connection instead of passing the answer on.
    delay    resets the connection after every other write, and delivers the request two seconds later.
    """

    def __init__(self, port, target_port, seed):
        self.url, self.target_port, self.dice = f"http://127.0.0.1:{port}", target_port, random.Random(seed)
        self.listener = socket.create_server(("127.0.0.1", port), backlog=128)
        self.fault, self.sockets, self.lock = None, set(), threading.Lock()
        self.requests, self.injected = collections.Counter(), collections.Counter()
        threading.Thread(target=self.accept, daemon=True).start()

    def __exit__(self, *error):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    @contextlib.contextmanager
    def failing(self, fault):
        self.fault = fault
        if fault == "cut":
            for connection in list(self.sockets):
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)
        try:
            yield
        finally:
            self.fault = None

    def take_requests(self):
        """Returns the numbers of requests since the last call, by names such as "PUT" and "PUT tagging"."""
        with self.lock:
            requests, self.requests = self.requests, collections.Counter()
        return dict(requests)

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=self.listener.accept()[:1], daemon=True).start()

    def serve(self, near):
        near.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        with contextlib.suppress(OSError), near, socket.create_connection(("127.0.0.1", self.target_port)) as far:
            for connection in (near, far):
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            is_muted = threading.Event()
            answers = threading.Thread(target=self.pass_answers, args=(far, near, is_muted), daemon=True)
            answers.start()
            self.sockets.add(near)
            try:
                with near.makefile("rb") as requests:
                    while not is_muted.is_set() and self.pass_request(requests, near, far, is_muted):
                        pass
                if is_muted.is_set():
                    answers.join(60)
            finally:
                self.sockets.discard(near)
                far.shutdown(socket.SHUT_RDWR)
                answers.join()

    def pass_request(self, requests, near, far, is_muted):
        """Returns False at the end of the connection."""
        head = b""
        while not head.endswith(b"\r\n\r\n"):
            if not (line := requests.readline()):
                return False
            head += line
        method, path = head.decode("latin-1").split(" ")[:2]
        left = int((re.search(rb"(?im)^content-length: *(\d+)", head) or [0, 0])[1])
        fault = self.fault if method in ("PUT", "POST", "DELETE") and self.dice.random() < 0.5 else None
        with self.lock:
            self.requests[" ".join([method, *SUBRESOURCE.findall(path)[:1]])] += 1
            self.injected[fault] += 1
        if fault in ("swallow", "delay"):
            is_muted.set()
        if fault == "delay":
            head, left = head + requests.read(left), 0
            near.shutdown(socket.SHUT_RDWR)
            time.sleep(2)
        self.send(far, head)
        while left and (piece := requests.read1(min(left, 1 << 18))):
            self.send(far, piece)
            left -= len(piece)
        return not left

    def pass_answers(self, far, near, is_muted):
        with contextlib.suppress(OSError):
            while (piece := far.recv(1 << 18)) and not is_muted.is_set():
                self.send(near, piece)
        with contextlib.suppress(OSError):
            near.shutdown(socket.SHUT_RDWR)

    def send(self, connection, data):
        while self.fault == "stall":
            time.sleep(0.1)
        if self.fault == "cut":
            raise ConnectionResetError()
        connection.sendall(data)
