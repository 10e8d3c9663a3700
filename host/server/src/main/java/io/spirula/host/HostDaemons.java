package io.spirula.host;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.config.RgwConf;
import io.spirula.common.deployment.DeploymentMetadata;
import io.spirula.common.deployment.ServerDefaults;
import io.spirula.common.kms.SealedText;
import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.host.daemon.DaemonHost;
import io.spirula.host.daemon.HostMemory;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.setup.NewOsd;
import io.spirula.mds.daemon.MdsMain;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.NodePlan;
import io.spirula.mon.daemon.AbsentManager;
import io.spirula.mon.daemon.FollowedAddresses;
import io.spirula.mon.daemon.MonMain;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.osd.daemon.OsdMain;
import io.spirula.osd.daemon.OsdRunner;
import io.spirula.rgw.daemon.FrontendEndpoint;
import io.spirula.rgw.daemon.RgwMain;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts the ordinary daemons within this process.
 *
 * @param membership asked at each start of a daemon, because the monitors change
 * @param memory asked at each start of a daemon, because disks may be added
 * @param presentMonitors where the monitors may be now, as entries of {@code mon_host}
 */
record HostDaemons(
        ServerOptions options,
        boolean hasHome,
        Supplier<HostMemory> memory,
        Supplier<Membership> membership,
        Discovery discovery,
        Supplier<List<String>> presentMonitors,
        DaemonLogControl log) {
    /** The crash reports of the daemons without a disk. Nobody can create the directory in advance. */
    private static final Path CRASHES =
            Path.of(System.getProperty("java.io.tmpdir"), "spirula-crash-" + UUID.randomUUID());

    private DaemonHost host() {
        String disks = options.directories().stream()
                .map(directory -> directory.toAbsolutePath().normalize().toString())
                .collect(Collectors.joining(","));
        Map<String, String> deployment = new TreeMap<>(
                Map.of(DeploymentMetadata.KIND, DeploymentMetadata.SERVER, DeploymentMetadata.DISKS, disks));
        deployment.putAll(discovery.metadata());
        if (hasHome) {
            deployment.put(DeploymentMetadata.HAS_HOME, "true");
        }
        return new DaemonHost(membership.get().host(), type -> memory.get().bytesOf(type), deployment);
    }

    /** The daemons of a home choose their addresses and have admin sockets, as separate ones do. */
    private Config config(EntityName name, Map<String, String> own) {
        Membership machine = membership.get();
        String address = machine.address().contains(":") ? "[" + machine.address() + "]" : machine.address();
        return new ServerConf(options.conf())
                .of(name)
                .withDefaults(ServerDefaults.VALUES)
                .withDefaults(
                        hasHome ? Map.of("host", machine.host()) : Map.of("admin_socket", "", "host", machine.host()))
                .with(Map.of("fsid", machine.fsid().toString(), "mon_host", machine.monHost()))
                .with(hasHome && options.address() == null ? Map.of() : Map.of("public_addr", address))
                .with(options.secrets().options())
                .with(own);
    }

    Map<String, String> optionsOfTools() {
        return options.secrets().optionsOfTools();
    }

    SealedText secrets() {
        return options.secrets().text();
    }

    Supervisor startMonitor(DiskDirectory disk, DiskLabel label) {
        EntityName name = new EntityName(EntityType.MON, label.monitor());
        var listening = new InetSocketAddress(
                HostNetwork.ofListeningMonitors(label.membership()),
                label.monitorAddress().port());
        Map<String, String> own = new TreeMap<>(Map.of(
                "mon_data",
                disk.monitor().toString(),
                "public_addr",
                "v2:" + label.monitorAddress().hostPort(),
                "public_bind_addr",
                "v2:" + EntityAddr.msgr2(listening, 0).hostPort()));
        if (!hasHome) {
            own.putAll(consoleOptions());
            own.put("osd_crush_chooseleaf_type", "0");
        }
        var addresses = new FollowedAddresses(
                EntityAddrs.of(label.monitorAddress()),
                () -> presentMonitors.get().stream()
                        .flatMap(entry -> MonHostParser.parse(entry).stream())
                        .filter(other -> !other.front().equals(label.monitorAddress()))
                        .toList());
        return host().start(
                        name,
                        owner -> MonMain.host(
                                owner, monitorConfig(name, own), addresses, log, MgrDaemon::factory, _ -> {}));
    }

    /** Starts a monitor without a manager on a store in memory. */
    Supervisor startMonitorInMemory(String id, KeyValueStore store) {
        EntityName name = new EntityName(EntityType.MON, id);
        return host().start(
                        name,
                        owner -> MonMain.hostInMemory(
                                owner,
                                withoutFiles(config(name, Map.of())),
                                store,
                                (_, _, _, _) -> AbsentManager.FACTORY,
                                _ -> {}));
    }

    /** Starts an OSD that keeps all changes in memory. */
    Supervisor startOsdWithOverlay(DiskDirectory disk, DiskLabel label) {
        return host().start(
                        NewOsd.name(label.osd()),
                        owner -> OsdRunner.hostWithOverlay(
                                owner,
                                withoutFiles(osdConfig(disk, label))
                                        .with(Map.of(
                                                "osd_crush_update_on_start",
                                                "false",
                                                "osd_class_update_on_start",
                                                "false"))));
    }

    private static Config withoutFiles(Config config) {
        return config.with(Map.of("crash_dir", CRASHES.toString(), "admin_socket", ""));
    }

    private Map<String, String> consoleOptions() {
        FrontendEndpoint endpoint = options.mainEndpoint();
        InetAddress bound = endpoint.address().getAddress();
        return Map.of(
                "mgr/dashboard/server_addr",
                bound.isAnyLocalAddress() ? "::" : bound.getHostAddress(),
                "mgr/dashboard/server_port",
                Integer.toString(options.portOfConsole()),
                "mgr/dashboard/ssl_server_port",
                Integer.toString(options.portOfConsole()),
                "mgr/dashboard/ssl",
                Boolean.toString(endpoint.certificates() != null));
    }

    /** Gives the manager's console the same trusted proxies as the gateway. */
    private Config monitorConfig(EntityName name, Map<String, String> own) {
        Config config = config(name, own);
        return new ServerConf(options.conf())
                .of(EntityName.client("rgw." + membership.get().host()))
                .ifSet(RgwConf.RGW_TRUSTED_PROXIES)
                .map(proxies -> config.withDefaults(Map.of(RgwConf.RGW_TRUSTED_PROXIES.name(), proxies)))
                .orElse(config);
    }

    private Config osdConfig(Path directory, int osd, Uuid uuid) {
        return config(NewOsd.name(osd), Map.of("osd_data", directory.toString(), "osd_uuid", uuid.toString()));
    }

    /** Returns the configuration of the OSD on a labeled disk, whose keyring has the server's wrapping key. */
    private Config osdConfig(DiskDirectory disk, DiskLabel label) {
        EntityName name = NewOsd.name(label.osd());
        try {
            secrets().reseal(disk.osdKeyring());
            Keyring keyring = secrets().keyring(disk.osdKeyring()).requireUsable(name);
            CryptoKey key = keyring.key(name);
            if (key == null) {
                throw new ConfigException(keyring.missingKeyMessage(name));
            }
            return osdConfig(disk.osd(), label.osd(), label.uuid())
                    .with(Map.of("key", key.toBase64()))
                    .with(options.mediumOf(disk.path())
                            .map(medium -> Map.of("osd_class", medium))
                            .orElse(Map.of()));
        } catch (IOException e) {
            throw new ConfigException("can't read the key: " + DiskSet.describe(e), e);
        }
    }

    private Config osdConfig(KnownDisk disk) {
        return osdConfig(Path.of(disk.path()), disk.osd(), disk.uuid())
                .with(Map.of("keyring", disk.path() + "/keyring"));
    }

    /** Creates the directory of an OSD that has never run, in place of an incomplete one. */
    void createOsd(DiskDirectory disk, DiskLabel label, NewOsd osd) throws IOException, InterruptedException {
        DirectoryTreeDeleter.delete(disk.osd());
        Files.createDirectory(
                disk.osd(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        DiskDirectory.write(disk.osdKeyring(), secrets().seal(osd.keyring()));
        host().createOsd(osdConfig(disk, label));
    }

    /** Creates the store of an attached OSD, whose directory has its keyring and its links. */
    void createOsd(KnownDisk disk) throws InterruptedException {
        host().createOsd(osdConfig(disk));
    }

    Supervisor startOsd(DiskDirectory disk, DiskLabel label, ClusterState state) {
        return startOsd(label.osd(), () -> osdConfig(disk, label), state);
    }

    Supervisor startOsd(KnownDisk disk, ClusterState state) {
        return startOsd(disk.osd(), () -> osdConfig(disk), state);
    }

    private Supervisor startOsd(int osd, Supplier<Config> config, ClusterState state) {
        // The NodePlan may have given the OSD the host of another server.
        Map<String, String> place = NodePlan.knowsNodeOf(state, membership.get().host())
                        && !state.hostOf(osd).isEmpty()
                ? Map.of("osd_crush_update_on_start", "false")
                : Map.of();
        return host().start(NewOsd.name(osd), owner -> {
            if (options.hasProcessPerDisk()) {
                OsdProcess.run(owner, config.get().withDefaults(place));
            } else {
                OsdMain.host(owner, config.get().withDefaults(place), log);
            }
        });
    }

    /** Starts the gateway. If all endpoints have TLS, the console gets one on loopback, which needs no host name. */
    Supervisor startGateway(
            ClusterAdmin admin,
            String endpoints,
            Consumer<String> waiting,
            Consumer<RgwMain.@Nullable Started> started) {
        EntityName name = EntityName.client("rgw." + membership.get().host());
        new ServerConf(options.conf()).logOtherGateways(name);
        return host().startClient(name, RgwMain.USER_ERRORS, owner -> {
            started.accept(null); // An earlier run may have failed.
            waiting.accept("");
            boolean hasPlain =
                    FrontendEndpoint.parse(endpoints).stream().anyMatch(endpoint -> endpoint.certificates() == null);
            Config config = withoutDisk(name, admin.key(name, EntityAuth.RGW_CAPS))
                    .with(Map.of("rgw_frontends", endpoints + (hasPlain ? "" : " endpoint=127.0.0.1:0")));
            // Any of the peers may be the first to start its gateway, and all have the same keys.
            boolean hasRoot =
                    membership.get().isFounder() || discovery.peers().isPresent() && options.rootKey() != null;
            RgwMain.host(owner, config, hasRoot, options.rootKey(), log, waiting, started);
        });
    }

    EntityName mdsName() {
        String host = membership.get().host();
        return new EntityName(EntityType.MDS, hasHome ? KnownDisk.mdsNameAtHome(host) : KnownDisk.mdsName(host));
    }

    Supervisor startMds(ClusterAdmin admin) {
        EntityName name = mdsName();
        return host().start(
                        name,
                        owner -> MdsMain.host(
                                owner,
                                withoutDisk(
                                        name,
                                        admin.key(name, hasHome ? EntityAuth.SEPARATE_MDS_CAPS : EntityAuth.MDS_CAPS)),
                                log));
    }

    private Config withoutDisk(EntityName name, String key) {
        return config(name, Map.of("key", key))
                .withDefaults(hasHome ? Map.of() : Map.of("crash_dir", CRASHES.toString()));
    }
}
