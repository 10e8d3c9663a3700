package io.spirula.rgw.iam;

import io.spirula.common.http.client.HttpOidcTransport;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.oidc.OidcTransport;
import io.spirula.common.types.IpNetwork;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's settings for OpenID Connect.
 *
 * @param operator the operator's provider, whose tokens name policies (rgw_oidc_issuer); null if there is none
 * @param toOperator reaches that provider
 * @param toRegistered creates the transport to the providers that one account or tenant has registered
 */
public record WebIdentitySettings(
        @Nullable OidcClientSettings operator, OidcTransport toOperator, Supplier<OidcTransport> toRegistered) {
    public static final WebIdentitySettings DEFAULT = of(null, List.of());

    private static final int MAX_REQUESTS_OF_OWNER = 4;

    /** The networks that are not part of the Internet, or that tunnel to arbitrary IPv4 addresses. */
    private static final List<IpNetwork> NOT_PUBLIC = Stream.of("""
            0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24
            192.168.0.0/16 198.18.0.0/15 224.0.0.0/3 ::/3 2001::/32 2002::/16 8000::/1
            """.split("\\s+"))
            .map(network -> Objects.requireNonNull(IpNetwork.parse(network)))
            .toList();

    /**
     * Returns settings for real providers.
     *
     * @param networks the addresses that registered providers may have; empty for all public ones
     */
    public static WebIdentitySettings of(@Nullable OidcClientSettings operator, List<IpNetwork> networks) {
        Predicate<InetAddress> allowed = networks.isEmpty()
                ? WebIdentitySettings::isPublic
                : address -> networks.stream().anyMatch(network -> network.contains(address));
        return new WebIdentitySettings(
                operator,
                new HttpOidcTransport(),
                () -> new HttpOidcTransport(allowed, MAX_REQUESTS_OF_OWNER, HttpOidcTransport.TIMEOUT));
    }

    static boolean isPublic(InetAddress address) {
        return NOT_PUBLIC.stream().noneMatch(network -> network.contains(address));
    }
}
