#!/usr/bin/env bash
# AWS SDK for JavaScript 3.1194: a presigned URL for PutObject has a CRC32 among its parameters, although the body is not
# known yet: it is the checksum of no bytes. A gateway that honors this parameter refuses each upload that is not empty.
# The client's setting requestChecksumCalculation = WHEN_REQUIRED leaves it out.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
npm install --silent --no-fund --no-audit @aws-sdk/client-s3@3.1194.0 @aws-sdk/s3-request-presigner@3.1184.0
cat > url.mjs << 'J'
import { PutObjectCommand, S3Client } from "@aws-sdk/client-s3";
import { getSignedUrl } from "@aws-sdk/s3-request-presigner";

for (const requestChecksumCalculation of [undefined, "WHEN_REQUIRED"]) {
  const client = new S3Client({
    region: "us-east-1",
    credentials: { accessKeyId: "key", secretAccessKey: "secret" },
    ...(requestChecksumCalculation && { requestChecksumCalculation }),
  });
  const url = await getSignedUrl(client, new PutObjectCommand({ Bucket: "bucket", Key: "report" }));
  console.log(new URL(url).searchParams.get("x-amz-checksum-crc32"));
}
J
found=$(node url.mjs 2> /dev/null | paste -sd ' ')
echo "x-amz-checksum-crc32 by default and with WHEN_REQUIRED: $found"
[ "$found" = "AAAAAA== null" ] || { echo "this has changed" >&2; exit 1; }
