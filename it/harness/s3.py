"""Signs S3 requests with Signature Version 4, and has a small client of its own and those of boto3."""
import base64
import datetime
import hashlib
import hmac
import http.client
import re
import select
import threading
import urllib.parse
import xml.etree.ElementTree as ElementTree

from .checks import Failure, expect

ALGORITHM, REGION, UNSIGNED = "AWS4-HMAC-SHA256", "us-east-1", "UNSIGNED-PAYLOAD"
BOTO3_SESSION = threading.Lock()  # boto3's default session is not thread-safe.


def canonical_query(parameters):
    return urllib.parse.urlencode(sorted(parameters.items()), quote_via=urllib.parse.quote)


def timestamp_and_scope():
    now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y%m%dT%H%M%SZ")
    return now, f"{now[:8]}/{REGION}/s3/aws4_request"


class Credentials:
    """The keys of an S3 user. Signatures do not cover the body, so signing costs little, and needs no library."""

    def __init__(self, access, secret):
        self.access, self.secret = access, secret

    def presign(self, port, method, path, parameters, seconds=3600, address="127.0.0.1"):
        """Returns the path and the query of a request that is valid for some seconds."""
        now, scope = timestamp_and_scope()
        signing = {"X-Amz-Algorithm": ALGORITHM, "X-Amz-Credential": f"{self.access}/{scope}", "X-Amz-Date": now}
        query = canonical_query({**parameters, **signing, "X-Amz-Expires": seconds, "X-Amz-SignedHeaders": "host"})
        signature = self.signature(now, scope, method, path, query, {"host": f"{address}:{port}"})
        return f"{path}?{query}&X-Amz-Signature={signature}"

    def sign(self, host, method, path, query, headers):
        """Returns the headers, whose names must be in lower case, together with those of a signature."""
        now, scope = timestamp_and_scope()
        headers = {"host": host, "x-amz-date": now, "x-amz-content-sha256": UNSIGNED, **headers}
        fields = f"Credential={self.access}/{scope}, SignedHeaders={';'.join(sorted(headers))}"
        signature = self.signature(now, scope, method, path, query, headers)
        return {**headers, "authorization": f"{ALGORITHM} {fields}, Signature={signature}"}

    def signature(self, now, scope, method, path, query, headers):
        lines = "".join(f"{name}:{value}\n" for name, value in sorted(headers.items()))
        request = "\n".join([method, path, query, lines, ";".join(sorted(headers)), UNSIGNED])
        text = f"{ALGORITHM}\n{now}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}"
        key = f"AWS4{self.secret}".encode()
        for part in [*scope.split("/"), text]:
            key = hmac.digest(key, part.encode(), "sha256")
        return key.hex()

    def boto3_client(self, port, address="127.0.0.1", authority=None, **options):
        """Returns a client that repeats no request. The options are botocore's `Config`.

        With `authority`, which is a file of certificates, the client uses TLS.
        """
        import boto3  # Some programs run without python3-boto3.
        import botocore.config

        config = botocore.config.Config(retries={"total_max_attempts": 1}, proxies={}, **options)
        keys = {"aws_access_key_id": self.access, "aws_secret_access_key": self.secret}
        url = f"{'https' if authority else 'http'}://{address}:{port}"
        with BOTO3_SESSION:
            return boto3.client("s3", endpoint_url=url, region_name=REGION, config=config, verify=authority, **keys)


class NoAnswer(Failure):
    """A connection has failed, so the server may or may not have carried out the request."""


class SlowDown(Failure):
    """The server has asked for the request to be sent again, as SDKs do by themselves."""


class Client(threading.local):
    """An S3 client with one connection for each thread. It costs a tenth of boto3's CPU time.

    A path is a bucket, or a bucket, a slash and a key. `tls` is an SSLContext.
    """

    def __init__(self, credentials, port, tls=None, address="127.0.0.1"):
        self.credentials, self.host = credentials, f"{address}:{port}"
        if tls:
            self.connection = http.client.HTTPSConnection(self.host, timeout=180, context=tls)
        else:
            self.connection = http.client.HTTPConnection(self.host, timeout=180)

    def attempt(self, method, path, parameters=None, body=None, headers=None):
        """Returns the status, the headers and the body of the answer. Without one, these are 0, {} and the reason."""
        path, query = urllib.parse.quote(f"/{path}"), canonical_query(parameters or {})
        checksum = {} if body is None else {"content-md5": base64.b64encode(hashlib.md5(body).digest()).decode()}
        signed = self.credentials.sign(self.host, method, path, query, checksum | (headers or {}))
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()  # The server has closed it while it was idle.
        try:
            self.connection.request(method, f"{path}?{query}", body, {n: v.encode() for n, v in signed.items()})
            answer = self.connection.getresponse()
            return answer.status, {name.lower(): value for name, value in answer.getheaders()}, answer.read()
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            return 0, {}, repr(error)

    def send(self, method, path, parameters=None, body=None, headers=None):
        """Returns the headers and the body of the answer, which must be a success."""
        status, headers, data = self.attempt(method, path, parameters, body, headers)
        if not status:
            raise NoAnswer(f"{method} {self.host}/{path} {parameters}: {data}")
        if status == 503 and b"<Code>SlowDown" in data:
            raise SlowDown(f"{method} {self.host}/{path} {parameters}: {data[:300]}")
        expect(status < 300, f"{method} {self.host}/{path} {parameters}: {status} {data[:300]}")
        return headers, data

    def document(self, method, path, parameters, body=None, headers=None):
        data = self.send(method, path, parameters, body, headers)[1]
        return ElementTree.fromstring(re.sub(rb' xmlns="[^"]*"', b"", data))

    def put_parts(self, path, parts, headers=None):
        """Stores an object with a multipart upload, and returns the answer to its completion."""
        upload = {"uploadId": self.document("POST", path, {"uploads": ""}, None, headers).findtext("UploadId")}
        listed = ""
        for number, part in enumerate(parts, 1):
            etag = self.send("PUT", path, upload | {"partNumber": number}, part)[0]["etag"]
            listed += f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>"
        return self.send("POST", path, upload, f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>".encode())

    def versions(self, bucket, prefix="", has_versions=True):
        """Yields the key, id, kind, time, "is latest", ETag and size of all versions, in the order of the listing."""
        query = {"encoding-type": "url", "prefix": prefix} | ({"versions": ""} if has_versions else {"list-type": 2})
        while True:
            page = self.document("GET", bucket, query)
            for entry in page:
                if entry.tag in ("Version", "DeleteMarker", "Contents"):
                    fields = ["LastModified", "IsLatest"] + ([] if entry.tag == "DeleteMarker" else ["ETag", "Size"])
                    key = urllib.parse.unquote_plus(entry.findtext("Key"))
                    yield key, entry.findtext("VersionId"), entry.tag, *map(entry.findtext, fields)
            if page.findtext("IsTruncated") != "true":
                return
            if has_versions:  # The marker of some servers is not encoded.
                marker = page.findtext("NextKeyMarker")
                query["key-marker"] = key if marker == key else urllib.parse.unquote_plus(marker)
                query["version-id-marker"] = page.findtext("NextVersionIdMarker")
            else:
                query["continuation-token"] = page.findtext("NextContinuationToken")
