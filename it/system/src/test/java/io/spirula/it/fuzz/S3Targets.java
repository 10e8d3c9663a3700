package io.spirula.it.fuzz;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Fuzz targets that send a {@link TextRequest} to a gateway in memory. The gateway refuses by an HTTP status, or by
 * {@link S3Exception} if it cannot decode the URL. Each input meets the same buckets and objects.
 */
final class S3Targets {
    private static final String SECRET = "secret-of-alice";
    private static final String TIME = "20260301T120000Z";
    private static final String DATE = "Sun, 01 Mar 2026 12:00:00 GMT";
    private static final String SCOPE = "20260301/us-east-1/s3/aws4_request";
    private static final String FORM_POLICY = """
            {"expiration": "2026-03-02T00:00:00.000Z", "conditions": [{"bucket": "bucket"},
             ["starts-with", "$key", "a"], ["eq", "$acl", "private"], ["content-length-range", 1, 10]]}""";
    private static final String CORS = """
            <CORSConfiguration><CORSRule><AllowedOrigin>http://*</AllowedOrigin><AllowedMethod>GET</AllowedMethod>
            <AllowedHeader>*</AllowedHeader><MaxAgeSeconds>1</MaxAgeSeconds></CORSRule></CORSConfiguration>""";
    private static final String WEBSITE = """
            <WebsiteConfiguration><IndexDocument><Suffix>key</Suffix></IndexDocument><RoutingRules><RoutingRule>
            <Condition><KeyPrefixEquals>a</KeyPrefixEquals></Condition><Redirect><HostName>b</HostName></Redirect>
            </RoutingRule></RoutingRules></WebsiteConfiguration>""";

    private S3Fixture s3;
    private String upload;

    private S3Targets() {
        reset();
    }

    private void reset() {
        s3 = new S3Fixture();
        s3.secure = true;
        s3.send("PUT", "/bucket", "x-amz-acl", "public-read-write");
        s3.sendAs("alice", "PUT", "/bucket/key", "data", "x-amz-acl", "public-read");
        s3.sendAs("alice", "PUT", "/bucket?cors", CORS);
        s3.sendAs("alice", "PUT", "/bucket?website", WEBSITE);
        upload = s3.send("POST", "/bucket/key?uploads")
                .xml("InitiateMultipartUploadResult")
                .required("UploadId");
    }

    /** Returns the fuzz target for routes, parameters and headers. It signs each request. */
    static FuzzTarget request() {
        S3Targets gateway = new S3Targets();
        return gateway.target(
                "alice",
                "GET /?max-buckets=1",
                "GET /bucket?list-type=2&prefix=k&delimiter=%2F&max-keys=5&encoding-type=url&start-after=a",
                "GET /bucket?versions&key-marker=a&version-id-marker=null",
                "GET /bucket?uploads&max-uploads=1",
                "GET /key?response-content-type=a\nhost: bucket.s3.example:80\nrange: bytes=1-2\nif-none-match: \"a\"",
                "HEAD /bucket/key?partNumber=1\nx-forwarded-for: 192.0.2.1\nif-unmodified-since: " + DATE,
                "GET /\nhost: bucket.web.example",
                "OPTIONS /bucket\norigin: http://a\naccess-control-request-method: GET",
                "PUT /bucket/a\nx-amz-tagging: a=b\nx-amz-meta-a: b\nx-amz-grant-read: id=\"bob\"\n\ndata",
                "PUT /bucket/a\nx-amz-copy-source: /bucket/key?versionId=null\nx-amz-server-side-encryption: AES256",
                "PUT /bucket/key?partNumber=1&uploadId=" + gateway.upload
                        + "\nx-amz-copy-source: bucket/key\nx-amz-copy-source-range: bytes=0-1",
                "DELETE /bucket/key",
                "POST /\n\nAction=CreateTopic&Name=a",
                "POST /\n\nAction=GetSessionToken&DurationSeconds=900");
    }

    /** Returns the fuzz target for signatures of versions 2 and 4, in headers and in presigned URLs. */
    static FuzzTarget signature() {
        S3Targets gateway = new S3Targets();
        return gateway.target(
                "",
                "GET " + gateway.s3.presign("/bucket/key"),
                headV4("GET", "UNSIGNED-PAYLOAD"),
                "GET /bucket/key?acl\ndate: " + DATE + "\nauthorization: AWS alice:"
                        + signV2("GET\n\n\n" + DATE + "\n/bucket/key?acl"),
                "GET /bucket/key?AWSAccessKeyId=alice&Expires=1772366500&Signature="
                        + UriEncoding.encode(signV2("GET\n\n\n1772366500\n/bucket/key")));
    }

    static FuzzTarget chunked() {
        String head = headV4("PUT", "STREAMING-AWS4-HMAC-SHA256-PAYLOAD");
        String signature = head.substring(head.lastIndexOf('=') + 1);
        StringBuilder signed = new StringBuilder(head + "\n\n");
        for (String chunk : List.of("data", "")) {
            signature = signV4("AWS4-HMAC-SHA256-PAYLOAD", String.join("\n", signature, sha256(""), sha256(chunk)));
            signed.append(chunk.length() + ";chunk-signature=" + signature + "\r\n" + chunk + "\r\n");
        }
        return new S3Targets().target("", signed.toString(), """
                PUT /bucket/a
                content-encoding: aws-chunked
                x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER
                x-amz-decoded-content-length: 4
                x-amz-trailer: x-amz-checksum-crc32

                4\r\ndata\r\n0\r\nx-amz-checksum-crc32:rfPzYw==\r\n\r\n""");
    }

    static FuzzTarget form() {
        return new S3Targets()
                .target(
                        "",
                        signedForm(FORM_POLICY),
                        formWith("success_action_status", "201"),
                        formWith("success_action_redirect", "http://a/b?c", "x-amz-meta-a", "b"));
    }

    /** Returns the fuzz target for the policy of a POST form. It encodes and signs the input. */
    static FuzzTarget formPolicy() {
        S3Targets gateway = new S3Targets();
        return FuzzTarget.ofText(List.of(), List.of(FORM_POLICY), policy -> gateway.send("", signedForm(policy)));
    }

    /** Returns the fuzz target for STS session tokens. */
    static FuzzTarget session() {
        S3Fixture s3 = new S3Fixture();
        XmlElement keys = s3.sendAs("alice", "POST", "/", "Action=GetSessionToken")
                .xml("GetSessionTokenResponse")
                .path("GetSessionTokenResult")
                .path("Credentials");
        String id = keys.required("AccessKeyId");
        s3.secrets.put(id, keys.required("SecretAccessKey"));
        return FuzzTarget.ofText(
                List.of(),
                List.of(keys.required("SessionToken")),
                token -> s3.sendAs(id, "GET", "/", "", "x-amz-security-token", token)
                                .status()
                        == 200);
    }

    static FuzzTarget xml() {
        return new S3Targets()
                .target(
                        "alice",
                        "PUT /bucket?cors\n\n" + CORS,
                        "PUT /bucket?website\n\n" + WEBSITE,
                        "POST /bucket?delete\n\n<Delete><Quiet>true</Quiet><Object><Key>a</Key></Object></Delete>",
                        """
                PUT /bucket?tagging

                <?xml version="1.0" encoding="UTF-8"?><!-- a --><Tagging xmlns="a"><TagSet><Tag><Key>&#x61;</Key>
                <Value><![CDATA[b]]></Value></Tag></TagSet></Tagging>""",
                        """
                PUT /bucket?lifecycle

                <LifecycleConfiguration><Rule><ID>a</ID><Status>Enabled</Status><Filter><And><Prefix>a</Prefix>
                <ObjectSizeLessThan>9</ObjectSizeLessThan></And></Filter><Expiration><Date>2027-01-01T00:00:00Z</Date>
                </Expiration></Rule></LifecycleConfiguration>""",
                        """
                PUT /bucket?acl

                <AccessControlPolicy><Owner><ID>alice</ID></Owner><AccessControlList><Grant><Grantee
                xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="CanonicalUser"><ID>bob</ID></Grantee>
                <Permission>READ</Permission></Grant></AccessControlList></AccessControlPolicy>""");
    }

    private FuzzTarget target(String signer, String... seeds) {
        return FuzzTarget.ofText(List.of(S3Exception.class), List.of(seeds), text -> send(signer, text));
    }

    private boolean send(String signer, String text) {
        TextRequest request = TextRequest.parse(text);
        List<String> headers = new ArrayList<>();
        request.headers().forEach((name, values) -> values.forEach(value -> Collections.addAll(headers, name, value)));
        int status = s3.sendAs(
                        signer,
                        request.method(),
                        UriEncoding.toAscii(request.target()),
                        request.body(),
                        headers.toArray(String[]::new))
                .status();
        if (status < 400 && Set.of("PUT", "POST", "DELETE").contains(request.method())) {
            reset();
        }
        return status < 400;
    }

    private static String signedForm(String policy) {
        String encoded = Base64.getEncoder().encodeToString(Bytes.of(policy).toArray());
        return formWith("acl", "private", "AWSAccessKeyId", "alice", "policy", encoded, "signature", signV2(encoded));
    }

    private static String formWith(String... fields) {
        String part = "--B\r\nContent-Disposition: form-data; name=\"";
        StringBuilder form = new StringBuilder("POST /bucket\ncontent-type: multipart/form-data; boundary=B\n\n");
        form.append(part + "key\"\r\n\r\na${filename}\r\n");
        for (int i = 0; i < fields.length; i += 2) {
            form.append(part + fields[i] + "\"\r\n\r\n" + fields[i + 1] + "\r\n");
        }
        return form + part + "file\"; filename=\"b\"\r\n\r\ndata\r\n--B--\r\n";
    }

    private static String headV4(String method, String payload) {
        String names = "host;x-amz-content-sha256;x-amz-date;x-amz-decoded-content-length";
        String headers = "host:localhost\nx-amz-content-sha256:%s\nx-amz-date:%s\nx-amz-decoded-content-length:4\n"
                .formatted(payload, TIME);
        String canonical = String.join("\n", method, "/bucket/key", "", headers, names, payload);
        return "%s /bucket/key\n%sauthorization: AWS4-HMAC-SHA256 Credential=alice/%s, SignedHeaders=%s, Signature=%s"
                .formatted(method, headers, SCOPE, names, signV4("AWS4-HMAC-SHA256", sha256(canonical)));
    }

    private static String signV4(String algorithm, String text) {
        byte[] key = Bytes.of("AWS4" + SECRET).toArray();
        for (String part : SCOPE.split("/", -1)) {
            key = Hmac.sha256(key, part);
        }
        return Hmac.hex(Hmac.sha256(key, String.join("\n", algorithm, TIME, SCOPE, text)));
    }

    private static String signV2(String text) {
        return Base64.getEncoder().encodeToString(Hmac.sha1(SECRET, text));
    }

    private static String sha256(String text) {
        return ChecksumAlgorithm.SHA256.of(Bytes.of(text)).hex();
    }
}
