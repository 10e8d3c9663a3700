package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.http.message.UriEncoding;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** A bucket with its configuration, versions, encrypted and locked objects and multipart uploads, and an IAM role. */
record S3Contents(DiskGateway s3) implements Contents {
    private static final int LARGE = 200_000;
    private static final int LISTED = 30;
    private static final String[] CUSTOMER_KEY = {
        "x-amz-server-side-encryption-customer-algorithm: AES256",
        "x-amz-server-side-encryption-customer-key: " + Base64.getEncoder().encodeToString(DiskGateway.KEY.toArray()),
        "x-amz-server-side-encryption-customer-key-md5: hRasmdxgYDKV3nvbahU1MA=="
    };
    private static final String LIFECYCLE = """
        <LifecycleConfiguration><Rule><ID>old-logs</ID><Filter><Prefix>logs/</Prefix></Filter><Status>Enabled</Status>
        <Expiration><Days>30</Days></Expiration></Rule></LifecycleConfiguration>""";
    private static final String POLICY = """
        {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": "arn:aws:iam:::user/ben"},
         %s}]}""";

    /** Returns the arguments of {@code radosgw-admin} that create the users. */
    static List<String> users() {
        return List.of(user("anna"), user("ben"), "caps add --uid=anna --caps=roles=*");
    }

    static String user(String name) {
        return "user create --uid=%1$s --display-name=%1$s --access-key=%1$s --secret=%2$s"
                .formatted(name, DiskGateway.SECRET);
    }

    static String large(Round round) {
        return round.data("large", LARGE).utf8();
    }

    @Override
    public void write(Round round) {
        String bucket = "/" + round;
        s3.ok("PUT", bucket, "", "x-amz-bucket-object-lock-enabled: true");
        s3.ok("PUT", bucket + "?lifecycle", LIFECYCLE);
        s3.ok(
                "PUT",
                bucket + "?policy",
                POLICY.formatted("\"Action\": \"s3:GetObject\", \"Resource\": \"arn:aws:s3:::" + round + "/large\""));
        s3.ok("PUT", bucket + "/large", large(round), "x-amz-meta-color: blue", "x-amz-tagging: team=red");
        s3.ok("PUT", bucket + "/granted", "by ACL", "x-amz-grant-read: id=ben");
        s3.ok("PUT", bucket + "/held", "held", "x-amz-object-lock-legal-hold: ON");
        s3.ok("PUT", bucket + "/versioned", "first");
        s3.ok("PUT", bucket + "/versioned", "second");
        s3.ok("DELETE", bucket + "/versioned", "");
        s3.ok("PUT", bucket + "/sse-s3", "secret 1", "x-amz-server-side-encryption: AES256");
        s3.ok(
                "PUT",
                bucket + "/sse-kms",
                "secret 2",
                "x-amz-server-side-encryption: aws:kms",
                "x-amz-server-side-encryption-aws-kms-key-id: master");
        s3.ok("PUT", bucket + "/sse-c", "secret 3", CUSTOMER_KEY);
        for (int i = 0; i < LISTED; i++) { // On a cluster, these split the bucket index.
            s3.ok("PUT", bucket + "/list/" + i, "");
        }
        for (String key : List.of("/completed", "/unfinished")) {
            String upload = elements(
                            s3.ok("POST", bucket + key + "?uploads", "").body(), "UploadId")
                    .getFirst();
            s3.ok("PUT", bucket + key + "?partNumber=1&uploadId=" + upload, large(round));
        }
        complete(bucket, "completed");
        iam("CreateRole&RoleName=" + round + "&AssumeRolePolicyDocument="
                + UriEncoding.encode(POLICY.formatted("\"Action\": \"sts:AssumeRole\"")));
    }

    @Override
    public void checkAndChange(Round round) {
        String bucket = "/" + round;
        assertThat(elements(s3.get("/"), "Name")).contains(round.toString());
        assertThat(s3.get(bucket + "?lifecycle")).contains("old-logs", "<Days>30</Days>");
        HttpResponse<String> shared = s3.send("ben", "GET", bucket + "/large", "");
        assertThat(shared.body()).isEqualTo(large(round));
        assertThat(shared.headers().firstValue("x-amz-meta-color")).contains("blue");
        assertThat(s3.send("ben", "GET", bucket + "/granted", "").body()).isEqualTo("by ACL");
        assertThat(s3.send("ben", "GET", bucket + "/held", "").statusCode()).isEqualTo(403);
        assertThat(elements(s3.get(bucket + "/large?tagging"), "Value")).containsExactly("red");
        assertThat(elements(s3.get(bucket + "/held?legal-hold"), "Status")).containsExactly("ON");
        assertThat(s3.get(bucket + "/sse-s3")).isEqualTo("secret 1");
        assertThat(s3.get(bucket + "/sse-kms")).isEqualTo("secret 2");
        assertThat(s3.get(bucket + "/sse-c", CUSTOMER_KEY)).isEqualTo("secret 3");
        assertThat(s3.get(bucket + "/completed")).isEqualTo(large(round));
        assertThat(elements(s3.get(bucket + "?prefix=list"), "Key")).hasSize(LISTED);
        assertThat(iam("GetRole&RoleName=" + round)).contains("ben");
        List<String> versions = elements(s3.get(bucket + "?versions&prefix=versioned"), "VersionId");
        assertThat(versions).hasSize(3);
        assertThat(s3.get(bucket + "/versioned?versionId=" + versions.getLast()))
                .isEqualTo("first");

        s3.ok("DELETE", bucket + "/versioned?versionId=" + versions.getFirst(), "");
        assertThat(s3.get(bucket + "/versioned")).isEqualTo("second");
        s3.ok("PUT", bucket + "/versioned", "third");
        assertThat(s3.get(bucket + "/versioned")).isEqualTo("third");
        complete(bucket, "unfinished");
        assertThat(s3.get(bucket + "/unfinished")).isEqualTo(large(round));
    }

    private void complete(String bucket, String key) {
        String upload = bucket + "/" + key + "?uploadId="
                + elements(s3.get(bucket + "?uploads&prefix=" + key), "UploadId")
                        .getFirst();
        String etag = elements(s3.get(upload), "ETag").getFirst();
        s3.ok(
                "POST",
                upload,
                "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                        + "</ETag></Part></CompleteMultipartUpload>");
    }

    private String iam(String action) {
        return s3.ok("POST", "/", "Action=" + action, "content-type: application/x-www-form-urlencoded")
                .body();
    }

    static List<String> elements(String xml, String name) {
        return Pattern.compile("<" + name + ">([^<]*)<")
                .matcher(xml)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
