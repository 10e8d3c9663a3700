"""Signs S3 requests with Signature Version 4, and creates clients of boto3."""
import datetime
import hashlib
import hmac
import urllib.parse

ALGORITHM, REGION, UNSIGNED = "AWS4-HMAC-SHA256", "us-east-1", "UNSIGNED-PAYLOAD"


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

    def boto3_client(self, port, address="127.0.0.1", **options):
        """Returns a client for a gateway that repeats no request. The options are botocore's `Config`."""
        import boto3  # Some programs run without python3-boto3.
        import botocore.config

        config = botocore.config.Config(retries={"total_max_attempts": 1}, proxies={}, **options)
        keys = {"aws_access_key_id": self.access, "aws_secret_access_key": self.secret}
        return boto3.client("s3", endpoint_url=f"http://{address}:{port}", region_name=REGION, config=config, **keys)
