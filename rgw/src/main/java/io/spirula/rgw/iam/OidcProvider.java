package io.spirula.rgw.iam;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import java.util.List;
import java.util.stream.Stream;

/**
 * A provider of OpenID Connect that an account or a tenant trusts.
 *
 * @param owner the account, or the tenant
 * @param createdMs the time of creation in milliseconds since 1970
 */
public record OidcProvider(
        String id, String owner, String url, long createdMs, List<String> clientIds, List<String> thumbprints)
        implements IamEntityRegistry.IamEntity {
    private static final int MAX_CHARS = 255;
    private static final int MAX_CLIENTS = 100;
    private static final int MAX_THUMBPRINTS = 5;

    /**
     * Checks the number and length of the values against the limits of AWS.
     *
     * @throws io.spirula.rgw.message.S3Exception with LimitExceeded if one is exceeded
     */
    public OidcProvider {
        S3Error.LIMIT_EXCEEDED.throwIf(
                clientIds.size() > MAX_CLIENTS
                        || thumbprints.size() > MAX_THUMBPRINTS
                        || Stream.of(List.of(url), clientIds, thumbprints)
                                .flatMap(List::stream)
                                .anyMatch(text -> text.length() > MAX_CHARS),
                "The provider has too many or too long values.");
    }

    /**
     * Returns the unique lookup key of an OIDC provider, which consists of its owner and its URL. The URL may be given
     * without its scheme.
     */
    public static String key(String owner, String url) {
        return owner + "/" + url.substring(url.indexOf("://") < 0 ? 0 : url.indexOf("://") + 3);
    }

    @Override
    public String key() {
        return key(owner, url);
    }

    /** Returns the URL without its scheme, by which policies name the provider. */
    public String name() {
        return key().substring(owner.length() + 1);
    }

    /** Returns the issuer's URL. A URL without a scheme stands for https. */
    public String issuer() {
        return url.contains("://") ? url : "https://" + url;
    }

    public Arn arn() {
        return Arn.ofIam(owner, "oidc-provider/" + name());
    }

    public OidcProvider withClient(String client) {
        Stream<String> all = Stream.concat(clientIds.stream(), Stream.of(client));
        return new OidcProvider(id, owner, url, createdMs, all.distinct().toList(), thumbprints);
    }

    public OidcProvider withoutClient(String client) {
        Stream<String> rest = clientIds.stream().filter(other -> !other.equals(client));
        return new OidcProvider(id, owner, url, createdMs, rest.toList(), thumbprints);
    }

    public OidcProvider withThumbprints(List<String> other) {
        return new OidcProvider(id, owner, url, createdMs, clientIds, other);
    }
}
