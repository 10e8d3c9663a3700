"""A store of encrypted S3 objects, behind the failover that a proxy gives to the gateways of a zone."""
import collections
import contextlib
import http.client
import random
import threading

import botocore.exceptions

from harness.checks import expect, until
from harness.processes import is_running
from harness.sites import CLIENT

from soaking.deployment import S3_PORT
from soaking.lab import PATIENCE
from soaking.zones import Keys

from .sites import KMS_KEY

CUSTOMER_KEY = {"SSECustomerAlgorithm": "AES256", "SSECustomerKey": "k" * 32}
ENCRYPTIONS = [
    {},
    {"ServerSideEncryption": "AES256"},
    {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": KMS_KEY},
    CUSTOMER_KEY,
    {"ServerSideEncryption": "AES256"},  # Only odd items change, so the list's length is odd.
]
PART_BYTES = 5 << 20
STOP_SECONDS = 60

Process = collections.namedtuple("Process", "host pid s3")


class Proxy:
    """Sends each request to a gateway that is ready. An upgraded one is not while one of release 0.2 runs.

    A request is repeated only if it gets no answer and the process of its gateway ends. The repetition waits for that
    end, so the first attempt cannot take effect later. Any answer with an error is a failure.
    """

    def __init__(self, hosts):
        self.hosts, self.processes, self.lock, self.repeated = hosts, {}, threading.Lock(), 0

    def running(self):
        with self.lock:
            self.processes = {host: process for host, process in self.processes.items() if is_running(process.pid)}
            for host in self.hosts:
                if host not in self.processes and is_ready(host):
                    if pid := host.daemons().get(f"ceph-radosgw@rgw.{host.name}"):
                        s3 = CLIENT.boto3_client(S3_PORT, host.address, read_timeout=PATIENCE, tcp_keepalive=True)
                        self.processes[host] = Process(host, pid, s3)
            return list(self.processes.values())

    def ask(self, request):
        while True:
            process = random.choice(until("a gateway runs", self.running, PATIENCE))
            try:
                return request(process.s3)
            except botocore.exceptions.BotoCoreError as e:
                what = f"the gateway of {process.host.name} ends, after {e!r}"
                until(what, lambda pid=process.pid: not is_running(pid), STOP_SECONDS)
                self.repeated += 1


class EncryptedKeys(Keys):
    """An item's number selects its encryption, and whether it is uploaded in parts.

    In a bucket with versioning, a snapshot is a set of versions. `versions` has their ids by snapshot and item.
    """

    def __init__(self, name, proxy, bucket, versions):
        super().__init__(name, None)
        self.ask, self.bucket, self.versions = proxy.ask, bucket, versions
        self.current = versions.setdefault(None, {})

    def key(self, item):
        return {"Bucket": self.bucket, "Key": f"{self.prefix}{item}"}

    def replace(self, item, data):
        if item % 3 and len(data) <= PART_BYTES:
            answer = self.ask(lambda s3: s3.put_object(Body=data, **self.key(item), **encryption(item)))
        else:
            answer = self.upload_parts(item, data)
        self.current[item] = answer.get("VersionId")

    def upload_parts(self, item, data):
        created = self.ask(lambda s3: s3.create_multipart_upload(**self.key(item), **encryption(item)))
        upload, parts = self.key(item) | {"UploadId": created["UploadId"]}, []
        for number, offset in enumerate(range(0, len(data), PART_BYTES), 1):
            part = upload | customer_key(item) | {"PartNumber": number, "Body": data[offset : offset + PART_BYTES]}
            parts.append({"PartNumber": number, "ETag": self.ask(lambda s3, p=part: s3.upload_part(**p))["ETag"]})
        return self.ask(lambda s3: s3.complete_multipart_upload(MultipartUpload={"Parts": parts}, **upload))

    def remove(self, item):
        super().remove(item)
        del self.current[item]

    def read(self, item, snapshot):
        if snapshot and item not in self.versions[snapshot]:
            return None
        version = {"VersionId": self.versions[snapshot][item]} if snapshot else {}

        def get(s3):
            with contextlib.suppress(s3.exceptions.NoSuchKey):
                answer = s3.get_object(**self.key(item), **customer_key(item), **version)
                wanted = {name: value for name, value in encryption(item).items() if "Key" not in name}
                expect(wanted.items() <= answer.items(), f"{self.key(item)} has lost its encryption")
                return answer["Body"].read()

        return self.ask(get)

    def items(self, snapshot):
        """Returns the current keys, or the versions of a snapshot that the bucket lists."""
        call, field = ("list_object_versions", "Versions") if snapshot else ("list_objects", "Contents")
        pages = self.ask(lambda s3: list(s3.get_paginator(call).paginate(Bucket=self.bucket, Prefix=self.prefix)))
        entries = [entry for page in pages for entry in page.get(field, [])]
        found = [(int(entry["Key"].removeprefix(self.prefix)), entry.get("VersionId")) for entry in entries]
        return [item for item, version in found if not snapshot or self.versions[snapshot].get(item) == version]

    def create_snapshot(self, snapshot):
        self.versions[snapshot] = dict(self.current)

    def remove_snapshot(self, snapshot):
        for item, version in self.versions.pop(snapshot).items():
            if all(kept.get(item) != version for kept in self.versions.values()):
                target = self.key(item) | {"VersionId": version}
                self.ask(lambda s3, target=target: s3.delete_object(**target))


def is_ready(host):
    with contextlib.closing(http.client.HTTPConnection(host.address, S3_PORT, timeout=5)) as connection:
        try:
            connection.request("GET", "/minio/health/ready")
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False


def encryption(item):
    return ENCRYPTIONS[item % len(ENCRYPTIONS)]


def customer_key(item):
    return CUSTOMER_KEY if encryption(item) is CUSTOMER_KEY else {}
