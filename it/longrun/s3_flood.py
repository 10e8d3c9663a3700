"""Hundreds of S3 clients that never back off for long, and remember the objects that were acknowledged."""
import asyncio
import collections
import contextlib
import itertools
import random
import re
import time
import zlib

from harness.checks import Failure, expect
from harness.console import say
from harness.s3 import canonical_query

MIB, PIECE = 1 << 20, 64 << 10
SMALL, LARGE, PART, PARTS = 4 << 10, 12 * MIB, 5 * MIB, 3
REQUEST_SECONDS, SLOW_PAUSE_SECONDS, SLOW_SECONDS = 180, 0.5, 20
NOISE = memoryview(random.Random(0).randbytes(16 * MIB))
BROKEN = (OSError, EOFError, asyncio.TimeoutError)


class Refused(Exception):
    """The server has answered with an error status, which is the exception's argument."""


def content(key, size):
    start = zlib.crc32(key.encode()) % (len(NOISE) - size)
    return NOISE[start : start + size]


class Connection:
    """One client's HTTP connection, which is opened again after an error."""

    def __init__(self, endpoint, credentials):
        self.endpoint, self.credentials, self.reader, self.writer = endpoint, credentials, None, None

    def close(self):
        if self.writer:
            self.writer.transport.abort()
        self.writer = None

    async def request(self, method, key, body=b"", query=None, slow=False, expected=None):
        """Returns the head and the body of the answer. With `expected`, the body is compared while it arrives."""
        try:
            exchange = self.exchange(method, f"/flood/{key}", canonical_query(query or {}), body, slow, expected)
            return await asyncio.wait_for(exchange, REQUEST_SECONDS)
        except BaseException:
            self.close()
            raise

    async def exchange(self, method, path, query, body, slow, expected):
        if not self.writer:
            self.reader, self.writer = await asyncio.open_connection(*self.endpoint)
        headers = self.credentials.sign("%s:%d" % self.endpoint, method, path, query, {})
        lines = "".join(f"{name}: {value}\r\n" for name, value in {**headers, "content-length": len(body)}.items())
        self.writer.write(f"{method} {path}?{query} HTTP/1.1\r\n{lines}\r\n".encode())
        slow_until = time.monotonic() + SLOW_SECONDS * slow

        async def pace():
            if time.monotonic() < slow_until:
                await asyncio.sleep(SLOW_PAUSE_SECONDS)

        for start in range(0, len(body), PIECE):
            self.writer.write(body[start : start + PIECE])
            await self.writer.drain()
            await pace()
        head = (await self.reader.readuntil(b"\r\n\r\n")).decode()
        if (status := int(head.split()[1])) >= 300:
            raise Refused(status)
        answer, length = b"", 0
        async for piece in self.pieces(head):
            if expected is None:
                answer += piece
            else:
                expect(piece == bytes(expected[length : length + len(piece)]), f"{path} has wrong bytes")
                await pace()
            length += len(piece)
        expect(expected is None or length == len(expected), f"{path} has the wrong size")
        return head, answer

    async def pieces(self, head):
        if length := re.search(r"^content-length: (\d+)", head, re.I | re.M):
            for left in range(int(length[1]), 0, -PIECE):
                yield await self.reader.readexactly(min(left, PIECE))
        elif re.search(r"^transfer-encoding: chunked", head, re.I | re.M):
            while size := int(await self.reader.readuntil(b"\r\n"), 16):
                yield (await self.reader.readexactly(size + 2))[:-2]
            await self.reader.readexactly(2)


class Flood:
    """The clients of one bucket. Each key is written once, so an unanswered request cannot confuse the check."""

    def __init__(self, endpoints, credentials):
        self.endpoints, self.credentials = itertools.cycle(endpoints), credentials
        self.sizes, self.large, self.numbers = {}, collections.deque(), itertools.count()
        self.counts = collections.Counter()
        # The numbers are each kind's share of the clients.
        self.kinds = {self.put_small: 5, self.put_large: 2, self.put_parts: 1, self.put_slowly: 3}
        self.kinds |= {self.get: 2, self.get_slowly: 5, self.list: 2}

    def connect(self):
        return contextlib.closing(Connection(next(self.endpoints), self.credentials))

    def rows(self):
        outcomes = "served", "refused", "broken"
        return [[kind.__name__, *(self.counts[kind, outcome] for outcome in outcomes)] for kind in self.kinds]

    async def run(self, clients, seconds):
        with self.connect() as connection:
            await connection.request("PUT", "")
            await self.put_large(connection)
        kinds = itertools.cycle(kind for kind, share in self.kinds.items() for _ in range(share))
        end = time.monotonic() + seconds
        tasks = [asyncio.create_task(self.repeat(next(kinds), end)) for _ in range(clients)]
        while (left := end - time.monotonic()) > 0:
            for failed in (await asyncio.wait(tasks, timeout=min(60, left), return_when=asyncio.FIRST_COMPLETED))[0]:
                failed.result()
            say(f"{sum(row[1] for row in self.rows())} requests served")

    async def repeat(self, kind, end):
        with self.connect() as connection:
            while time.monotonic() < end:  # asyncio.wait_for may swallow the cancellation at the end.
                try:
                    await kind(connection)
                    self.counts[kind, "served"] += 1
                except (Refused, *BROKEN) as error:
                    self.counts[kind, "refused" if isinstance(error, Refused) else "broken"] += 1
                    await asyncio.sleep(random.uniform(0, 1))

    async def acknowledge(self, connection, key, size):
        """Notes an object, and deletes an old large one, so that the disks do not fill up."""
        self.sizes[key] = size
        if size > SMALL:
            self.large.append(key)
            if len(self.large) > 60:
                del self.sizes[old := self.large.popleft()]
                await connection.request("DELETE", old)

    async def put(self, connection, size, slow=False):
        key = f"object-{next(self.numbers)}"
        await connection.request("PUT", key, content(key, size), slow=slow)
        await self.acknowledge(connection, key, size)

    async def put_small(self, connection):
        await self.put(connection, SMALL)

    async def put_large(self, connection):
        await self.put(connection, LARGE)

    async def put_slowly(self, connection):
        await self.put(connection, 3 * MIB, slow=True)

    async def put_parts(self, connection):
        key, parts = f"parts-{next(self.numbers)}", ""
        _, answer = await connection.request("POST", key, query={"uploads": ""})
        upload = {"uploadId": re.search("<UploadId>(.*)</UploadId>", answer.decode())[1]}
        for number in range(1, PARTS + 1):
            data = content(key, PARTS * PART)[(number - 1) * PART : number * PART]
            head, _ = await connection.request("PUT", key, data, {**upload, "partNumber": number})
            etag = re.search(r"^etag: (\S+)", head, re.I | re.M)[1]
            parts += f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
        document = f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".encode()
        if b"<Error>" in (await connection.request("POST", key, document, upload))[1]:
            raise Refused(500)
        await self.acknowledge(connection, key, PARTS * PART)

    async def read(self, connection, key, slow=False):
        try:
            await connection.request("GET", key, slow=slow, expected=content(key, self.sizes[key]))
        except Refused as refusal:
            expect(refusal.args != (404,) or key not in self.sizes, f"{key} is lost")
            raise

    async def get(self, connection):
        await self.read(connection, random.choice(self.large))

    async def get_slowly(self, connection):
        await self.read(connection, self.large[-1], slow=True)

    async def list(self, connection):
        await connection.request("GET", "", query={"list-type": 2, "start-after": f"object-{random.randrange(9)}"})

    async def verify(self):
        """Reads all objects that were acknowledged and not deleted, and returns their number."""
        keys = iter(self.sizes)

        async def read_some():
            with self.connect() as connection:
                for key in keys:
                    end = time.monotonic() + REQUEST_SECONDS
                    while True:
                        try:
                            await self.read(connection, key)
                            break
                        except (Refused, *BROKEN) as error:
                            if time.monotonic() > end:
                                raise Failure(f"cannot read {key}: {error!r}") from error
                            await asyncio.sleep(1)

        await asyncio.gather(*(read_some() for _ in range(9)))
        return len(self.sizes)
