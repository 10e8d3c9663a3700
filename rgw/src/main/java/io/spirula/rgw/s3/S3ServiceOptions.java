package io.spirula.rgw.s3;

import io.spirula.rgw.admin.UserAdmin.UserDefaults;
import io.spirula.rgw.iam.WebIdentitySettings;
import io.spirula.rgw.operation.GatewayApi;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an {@link S3Service}.
 *
 * @param usageLog whether to log what requests transfer (rgw_enable_usage_log)
 * @param usagePeriod the time between two additions to the usage log (rgw_usage_log_tick_interval)
 * @param adminEntry the first part of the paths of the administration's API (rgw_admin_entry); empty to serve none
 * @param userDefaults the settings of users whom the API creates
 * @param proxy the trusted proxy headers with the client's address and protocol
 * @param apis the enabled APIs (rgw_enable_apis)
 * @param corsOrigins the origins that may use buckets without a CORS configuration (rgw_cors_default_origins)
 * @param opsLog takes a line for each request, on any reactor; null for no log (rgw_enable_ops_log)
 * @param webIdentity the settings for OpenID Connect (rgw_oidc_*)
 */
public record S3ServiceOptions(
        boolean usageLog,
        Duration usagePeriod,
        String adminEntry,
        UserDefaults userDefaults,
        TrustedProxyHeaders proxy,
        Set<GatewayApi> apis,
        List<String> corsOrigins,
        @Nullable Consumer<String> opsLog,
        WebIdentitySettings webIdentity) {
    public static final S3ServiceOptions DEFAULT = new S3ServiceOptions(
            false,
            Duration.ofSeconds(30),
            "admin",
            UserDefaults.NONE,
            TrustedProxyHeaders.NONE,
            GatewayApi.ALL,
            List.of(),
            null,
            WebIdentitySettings.DEFAULT);
}
