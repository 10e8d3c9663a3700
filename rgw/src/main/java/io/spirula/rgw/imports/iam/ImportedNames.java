package io.spirula.rgw.imports.iam;

import io.spirula.common.aws.Hmac;
import java.nio.charset.StandardCharsets;

/** The names for entities whose own names are taken here, or not valid. Each run derives the same ones. */
final class ImportedNames {
    static final String PREFIX = "minio-";

    private static final int KEPT_CHARS_MAX = 48;

    private ImportedNames() {}

    /** Returns whether IAM accepts a name for a policy or a group. */
    static boolean isValid(String name) {
        return name.matches("[\\w+=,.@-]{1,128}");
    }

    static String substitute(String name) {
        String kept = name.replaceAll("[^\\w+=,.@-]", "_");
        return PREFIX + kept.substring(0, Math.min(kept.length(), KEPT_CHARS_MAX)) + "-"
                + hash(name).substring(0, 8);
    }

    /** Returns the ID of a group, which also marks the group as imported. */
    static String groupId(String name) {
        return PREFIX + hash(name).substring(0, 32);
    }

    private static String hash(String name) {
        return Hmac.hash(name.getBytes(StandardCharsets.UTF_8));
    }
}
