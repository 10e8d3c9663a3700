package io.spirula.rgw.iam;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The built-in policies: the AWS managed policies that radosgw supports, and MinIO's policies for S3. */
public enum ManagedPolicy {
    IAM_FULL_ACCESS("IAMFullAccess", "iam:*"),
    IAM_READ_ONLY_ACCESS("IAMReadOnlyAccess", "iam:Get*", "iam:List*"),
    AMAZON_SNS_FULL_ACCESS("AmazonSNSFullAccess", "sns:*"),
    AMAZON_SNS_READ_ONLY_ACCESS("AmazonSNSReadOnlyAccess", "sns:GetTopicAttributes", "sns:List*"),
    AMAZON_S3_FULL_ACCESS("AmazonS3FullAccess", "s3:*"),
    AMAZON_S3_READ_ONLY_ACCESS("AmazonS3ReadOnlyAccess", "s3:Get*", "s3:List*"),
    READ_ONLY("readonly", "s3:GetBucketLocation", "s3:GetObject"),
    READ_WRITE("readwrite", "s3:*"),
    WRITE_ONLY("writeonly", "s3:PutObject");

    private static final String PREFIX = "arn:aws:iam::aws:policy/";

    private final String arn;
    private final String document;

    ManagedPolicy(String name, String... actions) {
        this.arn = PREFIX + name;
        this.document = Arrays.stream(actions)
                .collect(Collectors.joining(
                        "\",\"",
                        "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Resource\":\"*\",\"Action\":[\"",
                        "\"]}]}"));
    }

    public String arn() {
        return arn;
    }

    /** Returns the built-in policy with an ARN, if there is one. */
    public static Optional<ManagedPolicy> find(String arn) {
        return Arrays.stream(values()).filter(policy -> policy.arn.equals(arn)).findFirst();
    }

    /** Returns this policy as the operations of IAM show it: with one version, in the account {@code aws}. */
    public CustomerPolicy entity() {
        return new CustomerPolicy(name(), "aws", "/", name(arn), "", 0, "", 0, List.of())
                .withVersion(document, 0, true);
    }

    /** Returns the name of the policy with an ARN. */
    public static String name(String arn) {
        return arn.substring(arn.lastIndexOf('/') + 1);
    }
}
