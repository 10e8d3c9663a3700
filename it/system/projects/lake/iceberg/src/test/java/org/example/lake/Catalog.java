package org.example.lake;

import java.net.URI;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;
import software.amazon.awssdk.services.sts.model.Credentials;
import software.amazon.awssdk.services.sts.model.Tag;

/** The AssumeRole requests with which catalogs get the credentials for one table, by their sources of 2026. */
enum Catalog {
    /** Polaris with a role, transitive session tags and a KMS key. */
    POLARIS_WRITER(
            allow("'s3:PutObject', 's3:DeleteObject'", "'OBJECTS/*'"),
            allow(
                    "'kms:DescribeKey', 'kms:Decrypt', 'kms:Encrypt', 'kms:GenerateDataKey',"
                            + " 'kms:GenerateDataKeyWithoutPlaintext'",
                    "'KEY'"),
            list("'TABLE/*'"),
            allow("'s3:GetBucketLocation'", "'BUCKET'"),
            allow("'s3:GetObject', 's3:GetObjectVersion'", "'OBJECTS/*'")),
    /** Without a configured key, Polaris names all keys of the role's account for a reader. */
    POLARIS_READER(
            allow("'kms:DescribeKey', 'kms:Decrypt'", "'arn:aws:kms:us-east-1::key/*'"),
            list("'TABLE/*'"),
            allow("'s3:GetBucketLocation'", "'BUCKET'"),
            allow("'s3:GetObject', 's3:GetObjectVersion'", "'OBJECTS/*'")),
    /** Lakekeeper without a role, with session tags and a KMS key, for a day. */
    LAKEKEEPER(
            allow(
                    "'s3:GetObject', 's3:GetObjectVersion', 's3:PutObject', 's3:DeleteObject',"
                            + " 's3:AbortMultipartUpload', 's3:ListMultipartUploadParts'",
                    "'OBJECTS/*'"),
            list("'TABLE/*'"),
            allow("'s3:GetBucketLocation'", "'BUCKET'"),
            allow("'kms:Decrypt', 'kms:GenerateDataKey'", "'KEY'")),
    UNITY_CATALOG(
            allow("'s3:GetO*', 's3:PutO*', 's3:DeleteO*', 's3:*Multipart*'", "'OBJECTS/*', 'OBJECTS'"),
            list("'TABLE', 'TABLE/', 'TABLE/*'"),
            """
            {'Effect': 'Allow', 'Action': ['kms:Decrypt', 'kms:GenerateDataKey*'], 'Resource': ['*'],
             'Condition': {'StringLike': {'kms:ViaService': 's3.*.amazonaws.com',
              'kms:EncryptionContext:aws:s3:arn': ['BUCKET', 'OBJECTS/*', 'OBJECTS']}}}"""),
    /** Nessie's wildcards cover Iceberg's hashed prefixes. Its policy says nothing about KMS. */
    NESSIE(
            list("'TABLE', 'TABLE/*', '*/TABLE', '*/TABLE/*', '*/*/*/*/TABLE', '*/*/*/*/TABLE/*'"),
            allow(
                    "'s3:GetObject', 's3:GetObjectVersion', 's3:PutObject', 's3:DeleteObject'",
                    "'OBJECTS/*', 'BUCKET/*/TABLE/*', 'BUCKET/*/*/*/*/TABLE/*'"));

    private final String policy;

    Catalog(String... statements) {
        policy = "{'Version': '2012-10-17', 'Statement': [" + String.join(",", statements) + "]}";
    }

    private static String allow(String actions, String resources) {
        return "{'Effect': 'Allow', 'Action': [%s], 'Resource': [%s]}".formatted(actions, resources);
    }

    private static String list(String prefixes) {
        return """
                {'Effect': 'Allow', 'Action': 's3:ListBucket', 'Resource': 'BUCKET',
                 'Condition': {'StringLike': {'s3:prefix': [%s]}}}""".formatted(prefixes);
    }

    /** Returns the guide's settings of S3FileIO, with credentials for the objects below a prefix. */
    Map<String, String> vend(String table) {
        Map<String, String> settings = Guide.settings("iceberg");
        AssumeRoleRequest.Builder request = AssumeRoleRequest.builder()
                .roleSessionName("catalog")
                .policy(policy.replace('\'', '"')
                        .replace("OBJECTS", "BUCKET/TABLE")
                        .replace("BUCKET", "arn:aws:s3:::" + Guide.BUCKET)
                        .replace("KEY", Guide.settings("sse-kms").get("s3.sse.key"))
                        .replace("TABLE", table));
        String role = Guide.settings("role").get("RoleArn");
        Tag tag = Tag.builder().key("catalog:table").value(table).build();
        switch (this) {
            case POLARIS_WRITER, POLARIS_READER ->
                request.roleArn(role).tags(tag).transitiveTagKeys(List.of(tag.key()));
            case LAKEKEEPER -> request.tags(tag).durationSeconds(86_400);
            case UNITY_CATALOG, NESSIE -> request.roleArn(role);
        }
        try (StsClient sts = StsClient.builder()
                .endpointOverride(URI.create(settings.get("s3.endpoint")))
                .region(Region.of(settings.get("client.region")))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(
                        settings.get("s3.access-key-id"), settings.get("s3.secret-access-key"))))
                .build()) {
            Credentials session = sts.assumeRole(request.build()).credentials();
            settings.put("s3.access-key-id", session.accessKeyId());
            settings.put("s3.secret-access-key", session.secretAccessKey());
            settings.put("s3.session-token", session.sessionToken());
            return settings;
        }
    }
}
