package io.spirula.mgr.gateway;

import static io.spirula.common.config.MgrConf.MGR_CERTIFICATE_WARN_PERIOD;
import static io.spirula.common.config.MgrConf.MGR_SERVICE_BEACON_GRACE;
import static io.spirula.common.config.MgrConf.MGR_ZONE_BEHIND_WARN_AGE;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.types.EntityName;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.health.CertificateExpiry;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link GatewayRoster} in the config-key store, so that a missing gateway stays missing after a failover or
 * a restart. Serves {@code ceph rgw gateway}, and raises the health checks of gateways, certificates and zones.
 */
public final class GatewayModule implements ManagerModule {
    private static final String GATEWAYS = "mgr/rgw/gateway/";
    private static final String UNREACHABLE_ZONES = "mgr/rgw/unreachable_zones";

    private final ModuleConfigKeyStore store;
    private final ServiceDaemonRegistry daemons;
    private final boolean needsKeys;
    private final Config config;
    private final Clock clock;

    /** The names of the gateways that have reported to this manager since it became active. */
    private final Set<String> heard = new HashSet<>();

    private @Nullable Long firstTickNanos;

    /** @param needsKeys whether clients must authenticate with cephx */
    public GatewayModule(
            ModuleConfigKeyStore store, ServiceDaemonRegistry daemons, boolean needsKeys, Config config, Clock clock) {
        this.store = store;
        this.daemons = daemons;
        this.needsKeys = needsKeys;
        this.config = config;
        this.clock = clock;
    }

    @Override
    public void register(ManagerCommandDispatcher commands) {
        commands.catalog()
                .on(
                        "rgw gateway ls",
                        c -> CommandOutputFormats.of(
                                c,
                                () -> snapshot().table(now()),
                                () -> snapshot().json()));
        commands.catalog().on("rgw gateway rm", this::remove);
    }

    /** Returns the expected gateways. */
    public GatewaySnapshot snapshot() {
        return new GatewaySnapshot(
                List.copyOf(roster().gateways().values()),
                ZoneLag.reportedTo(daemons).behindSeconds());
    }

    private Instant now() {
        return clock.now().truncatedTo(ChronoUnit.SECONDS);
    }

    /** Returns false if a gateway's key has been removed, which means that the gateway was removed on purpose. */
    private boolean mayRun(GatewayReport gateway) {
        return !needsKeys || store.cluster().state().keys().containsKey(EntityName.client(gateway.keyId()));
    }

    private GatewayRoster roster() {
        List<KnownGateway> known = new ArrayList<>();
        store.scan(GATEWAYS, (key, committed) -> {
            JsonNode stored = store.latestJson(key);
            KnownGateway gateway = KnownGateway.decode(key.substring(GATEWAYS.length()), stored);
            if (stored.has("report") && mayRun(gateway.report())) {
                known.add(gateway);
            }
        });
        List<GatewayReport> reports = daemons.of(ServiceDaemonRegistry.GATEWAYS).stream()
                .map(daemon -> store.cluster().osdMap().isBlocklisted(daemon.addr())
                        ? GatewayReport.of(daemon).asBlocklisted()
                        : GatewayReport.of(daemon))
                .filter(this::mayRun)
                .toList();
        boolean isNewManager = firstTickNanos == null
                || (clock.nanoTime() - firstTickNanos) / 1e9 < config.get(MGR_SERVICE_BEACON_GRACE);
        return GatewayRoster.of(known, reports, name -> isNewManager && !heard.contains(name), now());
    }

    @Override
    public void tick() {
        if (firstTickNanos == null) {
            firstTickNanos = clock.nanoTime();
        }
        GatewayRoster roster = roster();
        heard.addAll(roster.reporting());
        heard.retainAll(roster.gateways().keySet());
        store.scan(GATEWAYS, (key, value) -> {
            if (!roster.gateways().containsKey(key.substring(GATEWAYS.length()))) {
                store.remove(key);
            }
        });
        roster.gateways().forEach((name, gateway) -> store.putJson(GATEWAYS + name, gateway.encode()));
        ZoneLag lag = ZoneLag.reportedTo(daemons);
        if (lag.isKnown()) {
            store.putJson(UNREACHABLE_ZONES, lag.unreachableSince(store.latestJson(UNREACHABLE_ZONES), now()));
        }
    }

    private CommandHandlerResult remove(CommandInvocation call) {
        String given = call.string("name");
        SortedMap<String, KnownGateway> all = roster().gateways();
        KnownGateway gateway = all.getOrDefault(given, all.get(given.replaceFirst("^client\\.", "")));
        if (gateway == null) {
            return CommandHandlerResult.text("gateway " + CommandInvocation.shown(given) + " is not known");
        }
        // The registration of a gateway that has just been stopped would bring it back.
        daemons.of(ServiceDaemonRegistry.GATEWAYS).stream()
                .filter(daemon -> GatewayReport.of(daemon).isSameGateway(gateway.report()))
                .forEach(daemon -> daemons.unregister(daemon.name(), daemon.globalId()));
        store.remove(GATEWAYS + gateway.name());
        return CommandHandlerResult.committed(
                "removed gateway " + gateway.name() + (gateway.up() ? "; it is added again if it still runs" : ""));
    }

    @Override
    public void check(Consumer<HealthCheck> checks) {
        SortedMap<String, KnownGateway> all = roster().gateways();
        List<String> down = new ArrayList<>();
        Map<String, Instant> certificates = new TreeMap<>();
        for (KnownGateway gateway : all.values()) {
            GatewayReport report = gateway.report();
            String who = "gateway " + gateway.name() + " on host " + report.host();
            if (!gateway.up()) {
                String reason =
                        report.isServing() ? "it has stopped reporting" : "it cannot serve: " + report.failure();
                down.add(who + " is down since " + gateway.since() + ": " + reason);
            } else if (report.certificateExpires() != null) {
                certificates.put(who, report.certificateExpires());
            }
        }
        String summary = down.size() + "/" + all.size() + " S3 gateways down"
                + (down.size() == all.size() ? ", S3 is not served" : "");
        HealthWarningFactory.ifAny(checks, "RGW_DOWN", summary, down);
        new CertificateExpiry(config.get(MGR_CERTIFICATE_WARN_PERIOD), now())
                .check(checks, "RGW_CERTIFICATE_EXPIRING", "an S3 gateway", certificates);
        Duration limit = config.get(MGR_ZONE_BEHIND_WARN_AGE);
        if (limit.isPositive()) {
            List<String> lags = ZoneLag.reportedTo(daemons).details(store.latestJson(UNREACHABLE_ZONES), limit, now());
            HealthWarningFactory.ifAny(checks, "RGW_ZONE_BEHIND", "the replication between S3 zones is behind", lags);
        }
    }

    @Override
    public void deactivate() {
        heard.clear();
        firstTickNanos = null;
    }
}
