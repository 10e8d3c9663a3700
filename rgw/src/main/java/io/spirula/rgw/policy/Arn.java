package io.spirula.rgw.policy;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a resource: {@code arn:aws:s3::tenant:bucket/key}. The account is the tenant of a bucket, which is empty
 * for the global tenant, or the ID of an IAM account.
 */
public record Arn(String partition, String service, String region, String account, String resource) {
    private static final Pattern ACCOUNT_ID = Pattern.compile("RGW[0-9]{17}");

    /** Returns whether the ID of an owner is that of an IAM account. */
    public static boolean isAccountId(String owner) {
        return ACCOUNT_ID.matcher(owner).matches();
    }

    public static Arn ofBucket(String tenant, String bucket) {
        return new Arn("aws", "s3", "", tenant, bucket);
    }

    public static Arn ofObject(String tenant, String bucket, String key) {
        return ofBucket(tenant, bucket + "/" + key);
    }

    /** Returns the ARN of a user, role or other IAM resource, such as {@code user/path/name}. */
    public static Arn ofIam(String account, String resource) {
        return new Arn("aws", "iam", "", account, resource);
    }

    /** Parses an ARN. Returns null if the text is not one. */
    public static @Nullable Arn parse(String text) {
        String[] parts = text.split(":", 6);
        return parts.length == 6 && parts[0].equals("arn")
                ? new Arn(parts[1], parts[2], parts[3], parts[4], parts[5])
                : null;
    }

    @Override
    public String toString() {
        return "arn:" + partition + ":" + service + ":" + region + ":" + account + ":" + resource;
    }
}
