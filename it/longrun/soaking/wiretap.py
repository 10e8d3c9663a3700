"""Reads the mode of each msgr2 connection from the packets on the hosts' network."""
import collections
import ctypes
import socket
import struct

from harness.checks import expect

from .lab import CLIENTS
from .threads import Repeater

ETH_P_ALL, SO_ATTACH_FILTER, TCP_HEADER, SECURE = 3, 26, 34, 2
MONITOR_PORTS = 3300, *range(7482, 7490)
# AUTH_DONE is the server's last unencrypted frame. It answers a request, so it starts a TCP segment. Its preamble of 32
# bytes has the tag 6, one segment, and zeros for the unused segments. The global id and the mode follow.
FILTER = [
    (0x30, 0, 0, 23),  # Load the IP protocol.
    (0x15, 0, 7, socket.IPPROTO_TCP),
    (0x30, 0, 0, TCP_HEADER + 12),  # Compute the length of the TCP header.
    (0x54, 0, 0, 0xF0),
    (0x74, 0, 0, 2),
    (0x07, 0, 0, 0),
    (0x48, 0, 0, TCP_HEADER),  # Load the first two bytes behind it.
    (0x15, 0, 1, 0x0601),
    (0x06, 0, 0, 256),  # Accept.
    (0x06, 0, 0, 0),  # Drop.
]


class Wiretap:
    def __init__(self):
        self.connections = set()
        self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL))
        code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *instruction) for instruction in FILTER))
        program = struct.pack("HP", len(FILTER), ctypes.addressof(code))
        self.socket.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)
        self.socket.settimeout(1)
        self.reader = Repeater(self.read, 0)

    def read(self):
        try:
            packet = self.socket.recv(256).ljust(256, b"\xff")
        except TimeoutError:
            return
        frame = packet[TCP_HEADER + (packet[TCP_HEADER + 12] >> 4) * 4 :]
        if frame[:2] == b"\6\1" and frame[8:26] == bytes(18):
            server, client, port, client_port = struct.unpack_from("!4s4sHH", packet, 26)
            self.connections.add((socket.inet_ntoa(server), port, socket.inet_ntoa(client), client_port, frame[40]))

    def check(self):
        self.reader.stop()
        plain = sorted({f"{server}:{port}" for server, port, *_, mode in self.connections if mode != SECURE})
        expect(not plain, f"unencrypted connections were accepted by {', '.join(plain)}")
        counts = collections.Counter(
            ("libraries" if client == CLIENTS else "hosts" if client.startswith("10.99.") else "kernel")
            + (" to monitors" if port in MONITOR_PORTS else " to other daemons")
            for _, port, client, *_ in self.connections
        )
        text = ", ".join(f"{kind} {count}" for kind, count in sorted(counts.items()))
        expect(len(counts) == 6, f"not all kinds of connections were seen: {text}")
        return f"all handshakes chose it: {text}"
