"""Checks that a bad state of one side does no harm to clients, to the other objects or to the copy."""
import base64
import itertools
import json
import os
import shutil
import time

from harness.checks import expect
from harness.console import say
from harness.processes import attempt, run as run_command
from harness.s3 import Credentials

from . import contents
from .servers import Certificate, Minio, Radosgw
from .writers import MIB, Writers

# The rights that a target's user needs.
ACTIONS = ["GetBucketVersioning", "ListBucket", "ListBucketVersions", "GetObject", "GetObjectVersion", "PutObject"]
ACTIONS += ["DeleteObject", "AbortMultipartUpload", "ListMultipartUploadParts"]


def old_source(run):
    source, target = run.source(), run.target()
    writers, backup = Writers(source, target, run.seed), f"{run.directory}/backup"

    def enable():
        source.add_target(target.url, "--delete-versions")
        for bucket in writers.buckets:
            source.replicate(bucket)

    def expect_nothing_lost(what):
        source.await_statuses("the source has sent what it can", lambda found: all(map(is_idle, found.values())))
        for bucket, before in copies.items():
            found = contents.read(target, bucket)
            for key, history in before.items():
                now = {version["id"]: version.get("data") for version in found.get(key, [])}
                lost = [version for version in history if now.get(version["id"], "") != version.get("data")]
                expect(not lost, f"the {what} source has destroyed versions of {bucket}/{key}: {lost}")
        say(f"the {what} source has destroyed nothing")

    for server in (source, target):
        writers.create_buckets(server)
    enable()
    writers.write(30)
    source.await_current()
    source.kill()
    run_command("cp", "-a", "--sparse=always", source.directory, backup)
    time.sleep(5)  # In a bucket without versions, only its time shows that an object at the target is newer.
    source.start()
    writers.write(30)
    source.await_current()
    copies = {bucket: contents.read(target, bucket) for bucket in writers.buckets}

    source.kill()
    shutil.rmtree(source.directory)
    os.rename(backup, source.directory)
    source.start()
    for bucket in writers.buckets:
        source.resync(bucket)
    expect_nothing_lost("restored")

    source.wipe()
    writers.create_buckets(source.start())
    enable()
    expect_nothing_lost("empty")


def is_idle(status):
    return status["state"] in ("current", "failing") and status["pending_changes"] == status["failed_changes"]


def await_failures(source, bucket, keys, reason):
    """Waits until exactly these keys have failed for a reason, and all others have been sent."""

    def is_reached(statuses):
        failures = statuses[bucket]["failures"]
        has_reason = all(reason in failure["reason"] for failure in failures)
        return is_idle(statuses[bucket]) and has_reason and {failure["key"] for failure in failures} == set(keys)

    source.await_statuses(f"only {keys} fail with {reason}", is_reached, 120)
    for key in keys:
        expect(source.client.send("HEAD", f"{bucket}/{key}")[0]["x-amz-replication-status"] == "FAILED", key)
    say(f"failing as expected: {source.statuses()[bucket]['failures'][0]['reason']}")


def await_problem(source, bucket, reason):
    source.await_statuses(f"the copy stops with {reason}", lambda found: reason in found[bucket]["problem"], 120)
    say(f"stopped as expected: {source.statuses()[bucket]['problem']}")


def expect_copy(source, target, bucket, apart_from=(), ignored=()):
    expected, found = (contents.read(server, bucket) for server in (source, target))
    for version in itertools.chain(*expected.values(), *found.values()):
        version.update(dict.fromkeys(ignored))
    contents.expect_equal("the copy", {key: expected[key] for key in expected.keys() - set(apart_from)}, found)


def refusals(run):
    disk, user = f"{run.directory}/target", Credentials("copier", "the-copiers-secret")
    os.makedirs(disk)
    run_command("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk)
    run.callback(attempt, "umount", "--lazy", disk)
    source, target = run.source(), run.enter_context(Minio(disk, run.ports))

    def put(*keys, size=100):
        for key in keys:
            source.client.send("PUT", f"data/{key}", {}, os.urandom(size))

    def set_policy(*denied):
        allow = {"Effect": "Allow", "Action": [f"s3:{name}" for name in ACTIONS], "Resource": "arn:aws:s3:::data*"}
        deny = [{"Effect": "Deny", "Action": "s3:PutObject", "Resource": f"arn:aws:s3:::data/{key}"} for key in denied]
        with open(f"{run.directory}/policy.json", "w") as file:
            json.dump({"Version": "2012-10-17", "Statement": [allow, *deny]}, file)
        target.mc("admin", "policy", "create", "minio", "copier", file.name)

    def expect_recovery():
        source.resync("data")
        source.await_current()
        expect_copy(source, target, "data")

    for server in (source, target):
        server.create_bucket("data", versioned=True)
    target.mc("admin", "user", "add", "minio", user.access, user.secret)
    set_policy("b-denied")
    target.mc("admin", "policy", "attach", "minio", "copier", "--user", user.access)
    source.add_target(target.url, keys=user)
    source.replicate("data")

    # MinIO has no keys with an empty segment, with a dot as a segment, or with a segment of more than 255 bytes.
    invalid = ["c//d", "c/../d", "c" * 300]
    put("a", "b-denied", "b-denied", *invalid, *(f"d{number}" for number in range(50)))
    put("b-denied", size=8 * MIB)
    await_failures(source, "data", ["b-denied", *invalid], "the target answers 40")
    expect_copy(source, target, "data", ["b-denied", *invalid])
    for key in invalid:
        source.client.send("DELETE", f"data/{key}", {"versionId": contents.listing(source, "data")[key][0][0]})
    set_policy()
    expect_recovery()

    target.mc("admin", "user", "disable", "minio", user.access)
    put("while-refused")
    await_problem(source, "data", "403")
    put("while-refused")
    target.mc("admin", "user", "enable", "minio", user.access)
    source.await_current()

    attempt("dd", "if=/dev/zero", f"of={disk}/ballast", "bs=1M")
    put("while-full", size=4 * MIB)
    source.client.put_parts("data/parts-while-full", [os.urandom(5 * MIB), b"end"])
    await_failures(source, "data", ["while-full", "parts-while-full"], "no space left")
    put("while-full")
    os.remove(f"{disk}/ballast")
    expect_recovery()


def encryption(run):
    certificate, secret = Certificate(f"{run.directory}/tls"), f"secret-{run.seed}-text"
    source, target, keys = run.source(), run.target(certificate), ["small", "large", "parts"]
    encrypted = {"x-amz-server-side-encryption": "AES256"}

    def fill(bucket):
        for server in (source, target):
            server.create_bucket(bucket, versioned=True)
        source.client.send("PUT", f"{bucket}/open", {}, b"no secret")
        source.client.send("PUT", f"{bucket}/small", {}, secret.encode(), encrypted)
        source.client.send("PUT", f"{bucket}/large", {}, secret.encode() * 100_000, encrypted)
        source.client.put_parts(f"{bucket}/parts", [secret.encode().ljust(5 * MIB), secret.encode()], encrypted)

    def expect_encrypted(bucket, kind):
        source.await_current()
        expect_copy(source, target, bucket, ignored=["etag"])
        for key in keys:
            found = target.client.send("HEAD", f"{bucket}/{key}")[0].get("x-amz-server-side-encryption")
            expect(found == kind, f"the copy of {key} has the encryption {found}")
        expect(not target.stores(secret), "the target has stored plain text")
        source.admin("bucket", "replication", "verify", f"--bucket={bucket}", "--depth=data")
        say(f"the copies are encrypted with {kind}")

    fill("data")
    source.add_target(target.url)
    source.replicate("data")
    await_problem(source, "data", "--ca-file")
    source.modify_target(f"--ca-file={certificate.certificate}")
    await_failures(source, "data", keys, "KMS is not configured" if isinstance(target, Minio) else "the target")
    expect_copy(source, target, "data", keys)
    expect(not target.stores(secret), "a target that cannot encrypt has got plain text")

    target.kill()
    key = base64.b64encode(os.urandom(32)).decode()
    target.environment["MINIO_KMS_SECRET_KEY"] = f"copies:{key}"
    if isinstance(target, Radosgw):
        target.cluster.configure("[client]\nrgw crypt s3 kms backend = testing\n")
        target.cluster.configure(f"rgw crypt s3 kms encryption keys = copies={key}\n")
    target.start()
    if isinstance(target, Minio):
        source.resync("data")
        expect_encrypted("data", "AES256")
        fill("kms")
    bucket = "kms" if isinstance(target, Minio) else "data"
    source.replicate(bucket, EncryptionConfiguration={"ReplicaKmsKeyID": "copies"})
    expect_encrypted(bucket, "aws:kms")

    target.kill()
    target.use_tls(None)
    target.start()
    source.modify_target(f"--url={target.url}", "--ca-file=")
    fill("clear")
    source.replicate("clear")
    await_failures(source, "clear", keys, "neither TLS nor --allow-plaintext")
    expect(not target.stores(secret), "the target has got plain text without TLS")
    for other in {"data", bucket}:
        source.sdk().delete_bucket_replication(Bucket=other)
    source.modify_target("--allow-plaintext")
    source.await_current()
    expect_copy(source, target, "clear")
    expect(target.stores(secret), "the search for plain text finds nothing where there is some")
