package io.spirula.rgw.iam;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The AWS managed policies that radosgw supports, reduced to the actions of its services. */
public enum ManagedPolicy {
    IAM_FULL_ACCESS("IAMFullAccess", "iam:*"),
    IAM_READ_ONLY_ACCESS("IAMReadOnlyAccess", "iam:Get*", "iam:List*"),
    AMAZON_SNS_FULL_ACCESS("AmazonSNSFullAccess", "sns:*"),
    AMAZON_SNS_READ_ONLY_ACCESS("AmazonSNSReadOnlyAccess", "sns:GetTopicAttributes", "sns:List*"),
    AMAZON_S3_FULL_ACCESS("AmazonS3FullAccess", "s3:*"),
    AMAZON_S3_READ_ONLY_ACCESS("AmazonS3ReadOnlyAccess", "s3:Get*", "s3:List*");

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

    /** Returns the JSON of the managed policy with an ARN, or an empty stream if the ARN is unknown. */
    public static Stream<String> documents(String arn) {
        return Arrays.stream(values()).filter(policy -> policy.arn.equals(arn)).map(policy -> policy.document);
    }

    /** Returns the name of the policy with an ARN. */
    public static String name(String arn) {
        return arn.substring(arn.lastIndexOf('/') + 1);
    }
}
