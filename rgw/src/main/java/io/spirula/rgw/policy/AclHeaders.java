package io.spirula.rgw.policy;

import io.spirula.common.http.message.Headers;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The ACL that the headers of a request ask for: a canned one, or grants, or nothing. */
public record AclHeaders(@Nullable CannedAcl canned, List<Grant> grants) {
    private static final int MAX_GRANTS = 100;

    /** A grantee such as {@code id="x"}, and the comma or the end that follows it. */
    private static final Pattern GRANTEE =
            Pattern.compile("\\s*(\\w+)\\s*=\\s*(?:\"([^\"]+)\"|([^\",\\s]+))\\s*(?:,|$)");

    /**
     * Parses the x-amz-acl and x-amz-grant-* headers.
     *
     * @throws S3Exception with InvalidRequest if both kinds are present, or InvalidArgument if a value is invalid
     */
    public static AclHeaders of(Headers headers) {
        List<Grant> grants = new ArrayList<>();
        for (Permission permission : Permission.values()) {
            String name =
                    "x-amz-grant-" + permission.name().toLowerCase(Locale.ROOT).replace('_', '-');
            headers.all(name)
                    .forEach(value ->
                            grantees(name, value).forEach(grantee -> grants.add(new Grant(grantee, permission))));
        }
        S3Error.INVALID_ARGUMENT.throwIf(grants.size() > MAX_GRANTS, "An ACL has at most " + MAX_GRANTS + " grants.");
        String name = headers.get("x-amz-acl", "");
        CannedAcl canned = name.isEmpty() ? null : CannedAcl.named(name);
        if (canned != null && !grants.isEmpty()) {
            throw S3Error.INVALID_REQUEST.exception("Specifying both Canned ACLs and Header Grants is not allowed");
        }
        return new AclHeaders(canned, grants);
    }

    private static List<Grantee> grantees(String header, String value) {
        List<Grantee> grantees = new ArrayList<>();
        Matcher next = GRANTEE.matcher(value);
        int at = 0;
        while (at < value.length()) {
            Grantee grantee = next.region(at, value.length()).lookingAt() ? grantee(next) : null;
            if (grantee == null) {
                throw S3Exception.ofArgument(header, value, "Invalid grantee in " + header);
            }
            grantees.add(grantee);
            at = next.end();
        }
        return grantees;
    }

    private static @Nullable Grantee grantee(Matcher match) {
        String text = match.group(2) == null ? match.group(3) : match.group(2);
        return switch (match.group(1)) {
            case "id" -> new Grantee.CanonicalUser(text);
            case "emailAddress" -> new Grantee.EmailAddress(text);
            case "uri" -> Grantee.Group.ofUri(text);
            default -> null;
        };
    }

    /** Returns whether the request asks for no ACL. */
    public boolean isEmpty() {
        return canned == null && grants.isEmpty();
    }

    /**
     * Returns the requested ACL, or the private one by default. E-mail addresses in its grants are to be replaced by
     * users.
     */
    public AccessControlList forOwner(String owner, String bucketOwner) {
        return grants.isEmpty()
                ? (canned == null ? CannedAcl.PRIVATE : canned).forOwner(owner, bucketOwner)
                : new AccessControlList(owner, grants);
    }
}
