package io.spirula.rgw.minio;

import java.util.regex.Pattern;

/** The policy variables, such as <code>${aws:username}</code>, in MinIO's resources and conditions. */
final class MinioVariables {
    /** The variables that have the same values here. */
    private static final Pattern KNOWN =
            Pattern.compile("\\$\\{(aws:(username|userid|SourceIp)|jwt:(sub|email|preferred_username))}");

    private static final Pattern ANY = Pattern.compile("\\$\\{[^}]*+}?");

    private MinioVariables() {}

    static boolean areKnown(String text) {
        return !KNOWN.matcher(text).replaceAll("x").contains("${");
    }

    /** Returns a pattern that matches the text whatever the values of its variables are. */
    static String widest(String text) {
        return ANY.matcher(text).replaceAll("*");
    }
}
