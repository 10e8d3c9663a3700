package io.spirula.rgw.daemon;

import static io.spirula.common.config.RgwConf.RGW_ADMIN_ENTRY;
import static io.spirula.common.config.RgwConf.RGW_CORS_DEFAULT_ORIGINS;
import static io.spirula.common.config.RgwConf.RGW_DNS_NAME;
import static io.spirula.common.config.RgwConf.RGW_DNS_S3WEBSITE_NAME;
import static io.spirula.common.config.RgwConf.RGW_ENABLE_APIS;
import static io.spirula.common.config.RgwConf.RGW_ENABLE_GC_THREADS;
import static io.spirula.common.config.RgwConf.RGW_ENABLE_LC_THREADS;
import static io.spirula.common.config.RgwConf.RGW_ENABLE_USAGE_LOG;
import static io.spirula.common.config.RgwConf.RGW_GC_OBJ_MIN_WAIT;
import static io.spirula.common.config.RgwConf.RGW_GC_PROCESSOR_PERIOD;
import static io.spirula.common.config.RgwConf.RGW_HEALTHCHECK_DISABLING_PATH;
import static io.spirula.common.config.RgwConf.RGW_LC_DEBUG_INTERVAL;
import static io.spirula.common.config.RgwConf.RGW_MAX_PUT_SIZE;
import static io.spirula.common.config.RgwConf.RGW_NOTIFICATION_ALLOWED_KAFKA_BROKERS;
import static io.spirula.common.config.RgwConf.RGW_NOTIFICATION_ALLOWED_NETWORKS;
import static io.spirula.common.config.RgwConf.RGW_OIDC_ALLOWED_NETWORKS;
import static io.spirula.common.config.RgwConf.RGW_OIDC_CLIENT_ID;
import static io.spirula.common.config.RgwConf.RGW_OIDC_CLIENT_SECRET;
import static io.spirula.common.config.RgwConf.RGW_OIDC_CONSOLE_URL;
import static io.spirula.common.config.RgwConf.RGW_OIDC_ISSUER;
import static io.spirula.common.config.RgwConf.RGW_OIDC_POLICY_CLAIM;
import static io.spirula.common.config.RgwConf.RGW_OIDC_SCOPES;
import static io.spirula.common.config.RgwConf.RGW_REACTORS;
import static io.spirula.common.config.RgwConf.RGW_REMOTE_ADDR_PARAM;
import static io.spirula.common.config.RgwConf.RGW_SYNC_MAX_BYTES_PER_SEC;
import static io.spirula.common.config.RgwConf.RGW_SYNC_MAX_REQUESTS;
import static io.spirula.common.config.RgwConf.RGW_TRUSTED_PROXIES;
import static io.spirula.common.config.RgwConf.RGW_TRUST_FORWARDED_HTTPS;
import static io.spirula.common.config.RgwConf.RGW_USAGE_LOG_TICK_INTERVAL;
import static io.spirula.common.config.RgwConf.RGW_VERIFY_SSL;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.config.Setting;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.types.IpNetwork;
import io.spirula.common.value.Networks;
import io.spirula.rgw.admin.UserAdmin.UserDefaults;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.iam.WebIdentitySettings;
import io.spirula.rgw.operation.GatewayApi;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.s3.TrustedProxyHeaders;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.sync.SyncLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a gateway.
 *
 * @param domains the base domains for virtual-hosted-style bucket names (rgw_dns_name)
 * @param websites the base domains of static bucket websites (rgw_dns_s3website_name)
 * @param garbageDelay the time for which the data of replaced and deleted objects stays (rgw_gc_obj_min_wait)
 * @param garbagePeriod the time between two collections of garbage (rgw_gc_processor_period)
 * @param encryption the settings of server-side encryption
 * @param lifecycleDay the length of a day for lifecycle rules, which tests shorten (rgw_lc_debug_interval)
 * @param service the options of the service
 * @param sync the limits of the replication to other zones
 * @param verifyZones whether the certificates of other zones must be valid (rgw_verify_ssl)
 * @param allowedEndpoints the networks and the Kafka brokers that events may be sent to
 * @param collectsGarbage whether this gateway removes the data of deleted objects (rgw_enable_gc_threads)
 * @param appliesLifecycle whether this gateway applies lifecycle rules (rgw_enable_lc_threads)
 * @param maxPutBytes the most data that one request may upload or copy (rgw_max_put_size)
 * @param healthDisablingFile the file whose existence makes the health check fail (rgw_healthcheck_disabling_path)
 * @param packs the settings of the packs of small objects
 */
public record GatewaySettings(
        List<String> domains,
        List<String> websites,
        Duration garbageDelay,
        Duration garbagePeriod,
        EncryptionSettings encryption,
        Duration lifecycleDay,
        S3ServiceOptions service,
        SyncLimits sync,
        boolean verifyZones,
        AllowedNotificationEndpoints allowedEndpoints,
        boolean collectsGarbage,
        boolean appliesLifecycle,
        long maxPutBytes,
        @Nullable Path healthDisablingFile,
        PackSettings packs) {
    private static final long HEAP_PER_REACTOR = 256 << 20;

    /**
     * The defaults of a standalone gateway. Garbage is collected after a minute, because that gateway knows all
     * downloads.
     */
    public static final GatewaySettings LOCAL = local(EncryptionSettings.DEFAULT);

    /** Returns {@link #LOCAL} with other settings of encryption. */
    public static GatewaySettings local(EncryptionSettings encryption) {
        return new GatewaySettings(
                List.of("localhost"),
                List.of(),
                Duration.ofMinutes(1),
                Duration.ofMinutes(1),
                encryption,
                Duration.ofDays(1),
                S3ServiceOptions.DEFAULT,
                SyncLimits.DEFAULT,
                true,
                AllowedNotificationEndpoints.ALL,
                true,
                true,
                ObjectStorage.MAX_PUT_BYTES,
                null,
                PackSettings.DEFAULT);
    }

    static GatewaySettings of(Config config, boolean standalone) {
        return of(config, standalone, null);
    }

    static GatewaySettings of(Config config, boolean standalone, @Nullable Consumer<String> opsLog) {
        List<String> domains = new ArrayList<>(standalone ? LOCAL.domains : List.of());
        domains.addAll(words(config.get(RGW_DNS_NAME)));
        String apis = config.get(RGW_ENABLE_APIS);
        String disabling = config.get(RGW_HEALTHCHECK_DISABLING_PATH);
        return new GatewaySettings(
                domains,
                words(config.get(RGW_DNS_S3WEBSITE_NAME)),
                config.get(RGW_GC_OBJ_MIN_WAIT),
                config.get(RGW_GC_PROCESSOR_PERIOD),
                EncryptionSettings.of(config),
                lifecycleDay(config.get(RGW_LC_DEBUG_INTERVAL)),
                new S3ServiceOptions(
                        config.get(RGW_ENABLE_USAGE_LOG),
                        config.get(RGW_USAGE_LOG_TICK_INTERVAL),
                        config.get(RGW_ADMIN_ENTRY),
                        UserDefaults.of(config),
                        proxyHeaders(config),
                        GatewayApi.named(words(apis.replace(';', ','))),
                        words(config.get(RGW_CORS_DEFAULT_ORIGINS)),
                        opsLog,
                        webIdentity(config)),
                new SyncLimits(
                        Math.clamp(config.get(RGW_SYNC_MAX_REQUESTS), 1, 256), config.get(RGW_SYNC_MAX_BYTES_PER_SEC)),
                config.get(RGW_VERIFY_SSL),
                AllowedNotificationEndpoints.parse(
                        config.get(RGW_NOTIFICATION_ALLOWED_NETWORKS),
                        config.get(RGW_NOTIFICATION_ALLOWED_KAFKA_BROKERS)),
                config.get(RGW_ENABLE_GC_THREADS),
                config.get(RGW_ENABLE_LC_THREADS),
                maxPutBytes(config),
                disabling.isEmpty() ? null : Path.of(disabling),
                PackSettings.of(config));
    }

    /** Returns the number of reactors. Each has its own budgets, so by default it needs a share of the heap. */
    static int reactors(Config config, int processors, long heapBytes) {
        int given = config.count(RGW_REACTORS);
        return given > 0 ? given : Math.clamp(heapBytes / HEAP_PER_REACTOR, 1, processors);
    }

    static TrustedProxyHeaders proxyHeaders(Config config) {
        List<IpNetwork> proxies = networks(RGW_TRUSTED_PROXIES, config.get(RGW_TRUSTED_PROXIES));
        return TrustedProxyHeaders.of(config.get(RGW_TRUST_FORWARDED_HTTPS), config.get(RGW_REMOTE_ADDR_PARAM))
                .onlyFrom(
                        proxies,
                        !proxies.isEmpty() && config.ifSet(RGW_TRUSTED_PROXIES).isPresent());
    }

    private static long maxPutBytes(Config config) {
        long bytes = config.get(RGW_MAX_PUT_SIZE);
        if (bytes < 0 || bytes > ObjectStorage.MAX_PUT_BYTES) {
            throw new ConfigException("rgw_max_put_size can be up to 5G; larger objects need multipart uploads");
        }
        return bytes;
    }

    private static Duration lifecycleDay(long seconds) {
        return seconds > 0 ? Duration.ofSeconds(seconds) : Duration.ofDays(1);
    }

    private static WebIdentitySettings webIdentity(Config config) {
        List<IpNetwork> networks = networks(RGW_OIDC_ALLOWED_NETWORKS, config.get(RGW_OIDC_ALLOWED_NETWORKS));
        if (Stream.of(RGW_OIDC_ISSUER, RGW_OIDC_CLIENT_ID, RGW_OIDC_CLIENT_SECRET, RGW_OIDC_CONSOLE_URL)
                .allMatch(option -> config.get(option).isEmpty())) {
            return WebIdentitySettings.of(null, networks);
        }
        try {
            OidcClientSettings operator = new OidcClientSettings(
                    config.get(RGW_OIDC_ISSUER),
                    config.get(RGW_OIDC_CLIENT_ID),
                    config.get(RGW_OIDC_CLIENT_SECRET),
                    config.get(RGW_OIDC_SCOPES),
                    config.get(RGW_OIDC_POLICY_CLAIM),
                    config.get(RGW_OIDC_CONSOLE_URL));
            return WebIdentitySettings.of(operator, networks);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("rgw_oidc_*: " + e.getMessage(), e);
        }
    }

    /** Parses the value of an option that lists networks. */
    static List<IpNetwork> networks(Setting<String> option, String value) {
        return ConfigValueParser.parse(option.name(), value, Networks::list);
    }

    /** Returns the words of an option that is a list. */
    static List<String> words(String value) {
        return Arrays.stream(value.toLowerCase(Locale.ROOT).split("[\\s,]+"))
                .filter(w -> !w.isEmpty())
                .toList();
    }
}
