"""The loads that several benchmarks put on an S3 server. All requests have presigned URLs."""
import concurrent.futures
import http.client
import json
import os
import random
import resource
import ssl
import tempfile
import threading

from harness.checks import Failure, expect
from harness.processes import children_cpu_seconds, run
from harness.s3 import Credentials

from workloads import LoadResult

USER = Credentials("GK" + "0123456789ab" * 2, "0123456789abcdef" * 4)  # Garage accepts only keys of this form.
BUCKET = "bench"
# Each body is another slice of random bytes, because Garage compresses blocks and stores equal ones once.
NOISE_BYTES = 8 << 20
SCRIPT = os.path.join(os.path.dirname(os.path.realpath(__file__)), "wrk.lua")


def numbered(prefix, numbers):
    return [f"{prefix}{number:07}" for number in numbers]


def ask(connection, method, target, body=None, buffer=None):
    """Reads the answer through a buffer, which then has the answer if that fits. Returns the answer's size."""
    connection.request(method, target, body)
    answer = connection.getresponse()
    if answer.status != 200:
        raise Failure(f"{method} {target}: {answer.status} {answer.read(500)}")
    if buffer is None:
        return len(answer.read())
    size = 0
    while count := answer.readinto(buffer):
        size += count
    return size


def parallel(tasks):
    """Runs the tasks at the same time, and fails if one of them does."""
    with concurrent.futures.ThreadPoolExecutor(len(tasks)) as pool:
        for running in [pool.submit(task) for task in tasks]:
            running.result()


class S3Client:
    """A client of `USER` for a port of 127.0.0.1. With `certificate`, a file that it trusts, it uses TLS."""

    def __init__(self, port, certificate=None):
        self.port, self.certificate = port, certificate

    def presign(self, method, key, bucket=BUCKET, **query):
        """Returns the path and the query of a request that is valid for a day."""
        return USER.presign(self.port, method, f"/{bucket}/{key}" if key else f"/{bucket}", query, 86400)

    def connect(self):
        if not self.certificate:
            return http.client.HTTPConnection("127.0.0.1", self.port, timeout=300)
        trust = ssl.create_default_context(cafile=self.certificate)
        return http.client.HTTPSConnection("127.0.0.1", self.port, timeout=300, context=trust)

    def create_bucket(self, bucket=BUCKET):
        ask(self.connect(), "PUT", self.presign("PUT", "", bucket))

    def encrypt_by_default(self, algorithm="AES256", key=None):
        """Turns SSE-S3 or SSE-KMS on for the new objects of `BUCKET`."""
        body = f"<SSEAlgorithm>{algorithm}</SSEAlgorithm>" + (f"<KMSMasterKeyID>{key}</KMSMasterKeyID>" if key else "")
        for name in "ApplyServerSideEncryptionByDefault", "Rule", "ServerSideEncryptionConfiguration":
            body = f"<{name}>{body}</{name}>"
        connection = self.connect()
        ask(connection, "PUT", self.presign("PUT", "", encryption=""), body)
        connection.request("PUT", self.presign("PUT", "encrypted"), "x")
        used = connection.getresponse().getheader("x-amz-server-side-encryption")
        expect(used == algorithm, f"a new object is not encrypted with {algorithm}")

    def fill(self, keys, size, connections, bucket=BUCKET):
        """Writes an object of `size` bytes for each of the keys."""
        left, lock, noise = iter(keys), threading.Lock(), memoryview(os.urandom(size + NOISE_BYTES))

        def write():
            connection = self.connect()
            while True:
                with lock:
                    key, start = next(left, None), random.randrange(NOISE_BYTES)
                if key is None:
                    return
                ask(connection, "PUT", self.presign("PUT", key, bucket), noise[start : start + size])

        parallel([write] * connections)

    def wrk(self, method, keys, size, connections, seconds, rate=0, in_order=False):
        """Sends GET or PUT for random ones of the keys, whose objects have `size` bytes, and returns a `LoadResult`.

        With a `rate`, each connection pauses between its requests, so that all of them offer so many a second, and
        the server may refuse some. Any other error is a Failure. With `in_order`, the keys take turns.
        """
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        with tempfile.NamedTemporaryFile("w") as targets:
            targets.writelines(self.presign(method, key) + "\n" for key in keys)
            targets.flush()
            address = f"{'https' if self.certificate else 'http'}://127.0.0.1:{self.port}"
            words = ["-t1", f"-c{connections}", f"-d{seconds}s", "--timeout", "60s", "-s", SCRIPT, address, "--"]
            words += [method, targets.name, str(size), str(NOISE_BYTES), str(rate and 1000 * connections / rate)]
            words += ["in-order" if in_order else "random"]
            before = children_cpu_seconds()
            text = run("wrk", *words, timeout=seconds + 120)
            cpu_seconds = children_cpu_seconds() - before
        found = json.loads(text.splitlines()[-1])
        operations = found["answers"] - found["refused"]
        complete = method == "PUT" or found["bytes"] >= operations * size
        has_failed = found["errors"] or found["refused"] and not rate
        expect(operations and complete and not has_failed, f"{method} at port {self.port} fails:\n{text}")
        return LoadResult(operations, found["seconds"], found["p999_ms"], cpu_seconds, found["refused"])
