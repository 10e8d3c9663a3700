package io.spirula.rgw.daemon;

import static io.spirula.common.config.ClientConf.MON_HOST;
import static io.spirula.common.config.RgwConf.RGW_BACKUP_DIR;
import static io.spirula.common.config.RgwConf.RGW_FRONTENDS;
import static io.spirula.common.config.RgwConf.RGW_MAX_OBJS_PER_SHARD;

import io.spirula.common.admin.GatedFormat;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.HostName;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.daemon.CrashReporter;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.daemon.MonitorNames;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.monclient.InitialMonitors;
import io.spirula.common.msgr.MessageRegistry;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.types.EntityType;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Connects a gateway to its cluster, with one client and one driver for each reactor. */
record ClusterStartup(DaemonOwner program, Config config, GatewayReactors reactors) {
    /**
     * The typical size in bytes of a bucket index entry, with its overhead. Converts rgw_max_objs_per_shard to
     * {@link RadosStoreSettings#shardBytes}.
     */
    private static final long ENTRY_BYTES = 700;

    /** Serves from an open store until the gateway stops. */
    interface Service {
        /** @param rados the client of the main reactor */
        void serve(List<GatewayReactor> all, Rados rados) throws InterruptedException;
    }

    static void requireNoBackups(Config config) {
        if (!config.get(RGW_BACKUP_DIR).isEmpty()) {
            throw new ConfigException("rgw_backup_dir needs --standalone: a cluster's data are on its OSDs");
        }
    }

    /**
     * Keeps the clients connected while the service runs. Tells the manager of a failure before the gateway listens.
     */
    void run(Service service, BooleanSupplier hasListened) throws InterruptedException {
        requireNoBackups(config);
        program.recordCrashes(config, null).startPosting(this::monitorAccess);
        if (InitialMonitors.areNamed(config)
                && MonitorNames.await(program, config).isEmpty()) {
            return;
        }
        DataBufferPool buffers = DataBufferPool.SHARED;
        List<Rados> clients = new ArrayList<>();
        List<GatewayReactor> all = new ArrayList<>();
        try {
            do {
                NettyReactor reactor = reactors.add();
                RandomGenerator random = new SecureRandom();
                RadosEnvironment environment = ClientBootstrap.environment(
                        reactor,
                        random,
                        program.messengers(reactor, random, MessageRegistry.CLIENTS)
                                .adjusted(o -> o.withLentData(buffers)));
                // Only one thread may change a configuration, and each client does that for the monitors.
                clients.add(connect(clients.isEmpty() ? config : config.with(Map.of()), environment));
                if (all.isEmpty()) {
                    OptionSupportCheck.atStart(EntityType.CLIENT, config.centralValues());
                }
                RadosStoreSettings settings = storeSettings().withReactors(reactors.wanted());
                RadosStore store = StoreCalls.await(RadosStore.open(clients.getLast(), environment, settings, buffers));
                all.add(new GatewayReactor(reactor, store));
            } while (all.size() < reactors.wanted());
            service.serve(all, clients.getFirst());
        } catch (RuntimeException e) {
            if (!hasListened.getAsBoolean() && !clients.isEmpty() && !program.hasFailed()) {
                reportStartFailure(clients.getFirst(), e);
            }
            throw e;
        } finally {
            if (!program.hasFailed()) { // Otherwise they have ended with their reactors.
                all.forEach(each -> each.store().close());
                clients.forEach(Rados::close);
            }
        }
    }

    private void reportStartFailure(Rados rados, RuntimeException failure) throws InterruptedException {
        String reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        try {
            StoreCalls.await(
                    SyncStatusReporter.reportStartFailure(reactors.main(), rados, description(), reason),
                    StoreCalls.STOP_TIMEOUT);
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Tells the manager why the gateway does not serve yet. */
    void reportWait(Rados rados, String reason) {
        SyncStatusReporter.reportNotServing(reactors.main(), rados, description(), reason);
    }

    private CrashReporter.MonitorAccess monitorAccess() {
        return new CrashReporter.MonitorAccess(config, ClientBootstrap.keyring(config), MonitorNames.find(config));
    }

    private Rados connect(Config own, RadosEnvironment environment) {
        try {
            return ClientBootstrap.connect(own, environment);
        } catch (ConfigException e) {
            throw config.get(MON_HOST).isEmpty()
                    ? new ConfigException(e.getMessage() + "; without a cluster, use --standalone DIR", e)
                    : e;
        }
    }

    private RadosStoreSettings storeSettings() {
        long entries = config.get(RGW_MAX_OBJS_PER_SHARD);
        return entries <= 0
                ? RadosStoreSettings.DEFAULT
                : RadosStoreSettings.DEFAULT.withShardBytes(Math.clamp(entries, 100, 200_000) * ENTRY_BYTES);
    }

    /** Returns the metadata with which the gateway registers with the manager. */
    Map<String, String> description() {
        Map<String, String> description = new TreeMap<>(Map.of(
                "id", config.name().id().replaceFirst("^rgw\\.", ""),
                "hostname", HostName.brief(program.hostName()),
                "ceph_version", ReportedCephVersion.LONG,
                "frontend_config#0", config.get(RGW_FRONTENDS)));
        description.putAll(program.deployment());
        description.put(GatedFormat.METADATA_KEY, Integer.toString(GatedFormat.newestLevel()));
        String version = System.getProperty(ReportedCephVersion.SPIRULA_VERSION_PROPERTY);
        if (version != null) {
            description.put(ReportedCephVersion.SPIRULA_VERSION_KEY, version);
        }
        return description;
    }
}
