package io.spirula.rgw.iam;

import io.spirula.common.env.Clock;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.oidc.OidcIssuer;
import io.spirula.common.oidc.OidcTransport;
import io.spirula.common.oidc.Thumbprints;
import io.spirula.common.store.LruMap;
import io.spirula.rgw.message.S3Error;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The OpenID Connect providers whose keys a gateway holds. All its reactors share one instance. Each account or tenant
 * has a transport of its own, so that its slow providers do not delay those of others.
 */
public final class IssuerCache {
    private static final int MAX_ISSUERS = 512;

    private final WebIdentitySettings settings;
    private final Clock clock;
    private final Map<String, OidcTransport> transports = new LruMap<>(MAX_ISSUERS);
    private final Map<List<Object>, OidcIssuer> registered = new LruMap<>(MAX_ISSUERS);
    private @Nullable OidcIssuer ofOperator;

    public IssuerCache(WebIdentitySettings settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
    }

    /** Returns the settings of the operator's provider. Fails with ValidationError if there is none. */
    public OidcClientSettings operator() {
        return S3Error.VALIDATION_ERROR.throwIfNull(
                settings.operator(), "RoleArn must name a role, because the gateway has no rgw_oidc_issuer.");
    }

    /**
     * Returns the provider with an issuer's URL, for an account or a tenant that trusts it. The operator's provider is
     * shared, so no thumbprints apply to it.
     */
    public synchronized OidcIssuer find(String owner, String url, Thumbprints thumbprints) {
        OidcClientSettings operator = settings.operator();
        if (operator != null && OidcIssuer.normal(operator.issuer()).equals(OidcIssuer.normal(url))) {
            if (ofOperator == null) {
                ofOperator = new OidcIssuer(url, Thumbprints.NONE, settings.toOperator(), clock);
            }
            return ofOperator;
        }
        OidcTransport transport = transports.computeIfAbsent(
                owner, unused -> settings.toRegistered().get());
        return registered.computeIfAbsent(
                List.of(owner, url, thumbprints), ignored -> new OidcIssuer(url, thumbprints, transport, clock));
    }
}
