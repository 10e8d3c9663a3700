package io.spirula.rgw.policy;

import io.spirula.rgw.message.S3Error;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that keep a bucket from being public. Two refuse new public ACLs and policies. The others limit existing
 * ones: public grants are ignored, and a bucket with a public policy is closed to everyone outside its owner's account.
 */
public record PublicAccessBlock(
        boolean blockPublicAcls, boolean ignorePublicAcls, boolean blockPublicPolicy, boolean restrictPublicBuckets) {
    /** Applies to buckets without a public access block. */
    public static final PublicAccessBlock NONE = new PublicAccessBlock(false, false, false, false);

    /** Parses the stored form that {@link #toString} produces. */
    public static PublicAccessBlock of(String text) {
        List<String> on = List.of(text.split(" "));
        return new PublicAccessBlock(
                on.contains("BlockPublicAcls"),
                on.contains("IgnorePublicAcls"),
                on.contains("BlockPublicPolicy"),
                on.contains("RestrictPublicBuckets"));
    }

    /**
     * Checks a new ACL against BlockPublicAcls.
     *
     * @throws io.spirula.rgw.message.S3Exception with AccessDenied if it is blocked
     */
    public void requireAllowed(AccessControlList acl) {
        if (blockPublicAcls && acl.isPublic()) {
            throw S3Error.ACCESS_DENIED.exception("The public access block refuses public ACLs.");
        }
    }

    /**
     * Checks a new bucket policy against BlockPublicPolicy.
     *
     * @throws io.spirula.rgw.message.S3Exception with AccessDenied if it is blocked
     */
    public void requireAllowed(PolicyDocument bucketPolicy) {
        if (blockPublicPolicy && bucketPolicy.isPublic()) {
            throw S3Error.ACCESS_DENIED.exception("The public access block refuses public policies.");
        }
    }

    /** Returns the names of the settings that are on, separated by blanks. */
    @Override
    public String toString() {
        return Stream.of(
                        blockPublicAcls ? "BlockPublicAcls" : "",
                        ignorePublicAcls ? "IgnorePublicAcls" : "",
                        blockPublicPolicy ? "BlockPublicPolicy" : "",
                        restrictPublicBuckets ? "RestrictPublicBuckets" : "")
                .filter(name -> !name.isEmpty())
                .collect(Collectors.joining(" "));
    }
}
