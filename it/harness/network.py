"""Network namespaces, and a relay that joins them by a slow link that can be cut."""
import asyncio
import contextlib
import ctypes
import os
import socket
import threading

from .checks import Failure
from .processes import attempt, run

# A round trip takes 100 ms, and each direction passes 20 Mbit/s.
DELAY, BYTES_PER_SECOND = 0.05, 2_500_000
CHUNK = 16 << 10
CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


class Network:
    """A network namespace that has only a loopback interface. If `own` is false, it is this process's namespace."""

    def __init__(self, own):
        self.fd = None
        if own:
            with self.entered(lambda: LIBC.unshare(CLONE_NEWNET)):
                self.fd = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
                run("ip", "link", "set", "lo", "up")

    @staticmethod
    @contextlib.contextmanager
    def entered(enter):
        with open("/proc/thread-self/ns/net") as home:
            if enter():
                raise Failure(f"cannot enter a network namespace: {os.strerror(ctypes.get_errno())}")
            try:
                yield
            finally:
                LIBC.setns(home.fileno(), CLONE_NEWNET)

    def inside(self):
        """Returns a context in which this thread creates its sockets and processes in the namespace."""
        return contextlib.nullcontext() if self.fd is None else self.entered(lambda: LIBC.setns(self.fd, CLONE_NEWNET))

    def socket(self):
        with self.inside():
            return socket.socket(socket.AF_INET, socket.SOCK_STREAM, socket.IPPROTO_TCP)


def plug_in(number):
    """Returns the network and the address of a further machine. Its cable is the link `port<number>` of a switch."""
    if attempt("ip", "link", "add", "switch", "up", "type", "bridge").returncode == 0:
        run("ip", "address", "add", "10.9.0.254/24", "dev", "switch")
    network = Network(True)
    there = f"/proc/{os.getpid()}/fd/{network.fd}"
    run(*f"ip link add port{number} up master switch type veth peer eth netns {there}".split())
    with network.inside():
        run("ip", "address", "add", f"10.9.0.{number}/24", "dev", "eth")
        run("ip", "link", "set", "eth", "up")
    return {"network": network, "address": f"10.9.0.{number}"}


class Relay:
    """Passes connections between the sites. While it is cut, nothing arrives. It listens at `address`."""

    def __init__(self, address="127.0.0.1"):
        self.address = address
        self.loop, self.cut, self.writers = asyncio.new_event_loop(), False, set()
        self.free_at, self.servers = {}, []
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def listen(self, target, site, other, port=0):
        """Returns a port that leads from the site `other` to the port `target` of `site`; by default a free one."""

        async def accept(reader, writer):
            ends = [writer]
            self.writers.add(writer)
            try:
                await asyncio.sleep(2 * DELAY)  # The handshake takes a round trip.
                far = site.network.socket()
                far.setblocking(False)
                far_reader, far_writer = await self.connect(far, (site.address, target))
                ends.append(far_writer)
                self.writers.add(far_writer)
                await asyncio.gather(self.pump(reader, far_writer, site), self.pump(far_reader, writer, other))
            except OSError:
                pass
            for end in ends:
                self.writers.discard(end)
                end.close()

        for end in (other, site) if site.network.fd else (other,):  # A site may call its own endpoint, too.
            near = end.network.socket()
            near.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            near.bind((self.address, port))
            port = near.getsockname()[1]
            self.servers.append(
                asyncio.run_coroutine_threadsafe(asyncio.start_server(accept, sock=near), self.loop).result()
            )
        return port

    async def connect(self, far, address):
        try:
            await self.loop.sock_connect(far, address)
        except OSError:
            far.close()
            raise
        return await asyncio.open_connection(sock=far)

    async def pump(self, reader, writer, towards):
        lost = False
        while data := await reader.read(CHUNK):
            lost |= self.cut
            if not lost:
                now = self.loop.time()
                self.free_at[towards] = sent = max(now, self.free_at.get(towards, 0)) + len(data) / BYTES_PER_SECOND
                self.loop.call_at(sent + DELAY, lambda data=data: writer.is_closing() or writer.write(data))
                await asyncio.sleep(sent - now - DELAY)  # All connections share the link.
        await asyncio.sleep(3 * DELAY)
        writer.close()

    def heal(self):
        """Ends the cut and resets all connections. Clearing `cut` instead leaves connections with lost data silent."""

        def reset():
            self.cut = False
            for writer in list(self.writers):
                writer.transport.abort()

        self.loop.call_soon_threadsafe(reset)
