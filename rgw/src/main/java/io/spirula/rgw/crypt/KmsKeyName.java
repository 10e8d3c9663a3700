package io.spirula.rgw.crypt;

import io.spirula.common.kms.Kms;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The name of a master key in the KMS. */
public record KmsKeyName(String name) {
    /** The ID that stands for the default key, as on AWS. */
    public static final String DEFAULT_ALIAS = "alias/aws/s3";

    private static final Pattern ID = Pattern.compile(
            "(?:arn:aws:kms:[\\w-]{0,64}:(?<owner>[^:]*):(?:key|alias)/|alias/)?(?<name>" + Kms.KEY_NAME + ")");
    private static final Pattern DEFAULT_ID = Pattern.compile("(arn:aws:kms:[^:]*:[^:]*:)?" + DEFAULT_ALIAS);

    /** Parses NAME, alias/NAME, or the ARN of either with any region. Returns null if no key can have this ID. */
    public static @Nullable KmsKeyName parse(String id) {
        Matcher parts = ID.matcher(id);
        if (!parts.matches()) {
            return null;
        }
        KmsKeyName key = new KmsKeyName(parts.group("name"));
        return parts.group("owner") == null || parts.group("owner").equals(key.owner()) ? key : null;
    }

    /** Returns whether an ID is {@link #DEFAULT_ALIAS} or its ARN. */
    public static boolean isDefaultAlias(String id) {
        return id.endsWith(DEFAULT_ALIAS) && DEFAULT_ID.matcher(id).matches();
    }

    /**
     * Returns the tenant or the IAM account that owns the key: the name up to its last dot. Only the operator creates
     * keys, so no policy can change this.
     */
    public String owner() {
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }
}
