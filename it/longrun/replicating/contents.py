"""Reads all that a client can see of a bucket with boto3, and compares two such readings.

The contents of a bucket are a dictionary of histories by their keys. A history is a list of versions, oldest first. A
version is a dictionary of facts, and has its id under the name "id", which is the only fact that is not compared.
"""
import collections
import concurrent.futures
import email.header
import hashlib
import re

from harness.checks import expect

HEADERS = re.compile("x-amz-meta-.*|content-(type|language|encoding|disposition)|cache-control|expires")
MARKER = {"marker": True}


def listing(server, bucket, prefix=""):
    """Returns the ids of each key's versions, oldest first, each with whether it is a delete marker."""
    # boto3 returns versions and delete markers in separate lists, which loses their order.
    found = collections.defaultdict(list)
    for key, version, kind, *_ in server.client.versions(bucket, prefix, server.has_versions):
        found[key].insert(0, (version or "null", kind == "DeleteMarker"))
    return dict(found)


def text_of(value):
    """Servers return a value that is not ASCII as its UTF-8, or in the encoding of RFC 2047."""
    if value.startswith("=?"):
        return str(email.header.make_header(email.header.decode_header(value)))
    return value.encode("latin-1").decode()


def describe(server, sdk, bucket, key, version):
    named = {"Bucket": bucket, "Key": key} | ({"VersionId": version} if server.has_versions else {})
    answer = sdk.get_object(**named)
    headers = answer["ResponseMetadata"]["HTTPHeaders"]
    facts = {name: text_of(value) for name, value in headers.items() if HEADERS.fullmatch(name)}
    facts |= {"data": hashlib.sha256(answer["Body"].read()).hexdigest(), "etag": answer["ETag"].strip('"')}
    tags = sdk.get_object_tagging(**named).get("TagSet", []) if server.has_tags else []
    facts["tags"] = {tag["Key"]: tag["Value"] for tag in tags}
    facts["hold"] = answer.get("ObjectLockLegalHoldStatus") == "ON"
    if "ObjectLockMode" in answer:
        facts |= {"mode": answer["ObjectLockMode"], "until": answer["ObjectLockRetainUntilDate"].year}
    return facts


def read(server, bucket, only=None):
    """Returns the contents of a bucket, or of `only` one of its keys."""
    sdk, versions = server.sdk(), listing(server, bucket, only or "")
    keys = [key for key in versions if only in (None, key)]

    def history(key):
        return [
            {"id": version} | (MARKER if is_marker else describe(server, sdk, bucket, key, version))
            for version, is_marker in versions[key]
        ]

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        return dict(zip(keys, pool.map(history, keys)))


def without_ids(history):
    return [{name: value for name, value in version.items() if name != "id"} for version in history]


def as_merged(expected, found):
    """Returns a history without the delete markers that hide no object, as far as `found` lacks them."""
    result = []
    for version in expected:
        hides_nothing = version == MARKER and result[-1:] in ([], [MARKER])
        if not hides_nothing or found[len(result):len(result) + 1] == [MARKER]:
            result.append(version)
    return result


def expect_equal(what, expected, found, merges_markers=False):
    """Fails with the first difference of some keys, unless two contents are equal. Returns the number of versions."""
    differences = []
    for key in sorted(expected.keys() | found.keys()):
        own, other = (without_ids(contents.get(key, [])) for contents in (expected, found))
        own = as_merged(own, other) if merges_markers else own
        if own != other:
            index = next(i for i, pair in enumerate(zip([*own, None], [*other, None])) if pair[0] != pair[1])
            differences.append(
                f"\n{key!r} has {len(other)} versions and should have {len(own)}; number {index} is\n"
                f"  {other[index:index + 1]}, and should be\n  {own[index:index + 1]}"
            )
    expect(not differences, f"{what}: {len(differences)} keys differ: {''.join(differences[:5])}")
    return sum(map(len, found.values()))
