package io.spirula.host;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.HostName;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.kms.SealedText;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.host.HostNetwork.Addresses;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.disk.RecoveryNotes;
import io.spirula.host.peer.PeerView;
import io.spirula.host.setup.NewCluster;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.mgr.plan.MonitorPlan;
import io.spirula.mgr.plan.PoolPlan;
import io.spirula.rgw.daemon.FrontendEndpoint;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the disks before any daemon runs: creates a cluster, joins one, or resumes the disks' own. A start that is
 * interrupted at any point can be repeated.
 */
record ServerStartup(ServerOptions options, DiskSet disks, PrintStream out) {
    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * Returns this machine's membership, with which all working disks are labeled or can be.
     *
     * @param mayBeEmpty whether empty disks may create or join a cluster
     * @param announced the addresses that an operator has given, by the names of their hosts
     * @throws ConfigException if the server must not start
     */
    Membership prepare(boolean mayBeEmpty, Map<String, String> announced) throws IOException, InterruptedException {
        Optional<Membership> known = check(mayBeEmpty);
        JoinToken token = options.token();
        String wanted = announced.get(known.map(Membership::host).orElseGet(ServerStartup::hostName));
        String given =
                options.address() == null && wanted != null && HostNetwork.isOwn(wanted) ? wanted : options.address();
        Membership membership = known.isPresent()
                ? resume(known.get(), given)
                : token != null
                        ? joinWith(token, given)
                        : create(hostName(), Addresses.of(HostNetwork.choose(given, null, null)));
        noteMounts();
        return membership;
    }

    /**
     * Locks the disks, and returns the membership that they have. Returns nothing if all are empty.
     *
     * @throws ConfigException if the server must not start
     */
    Optional<Membership> check(boolean mayBeEmpty) throws IOException, InterruptedException {
        options.secrets().requireKey(disks);
        lock(disks);
        FrontendEndpoint main = options.mainEndpoint();
        for (FrontendEndpoint endpoint : options.endpoints()) {
            if (endpoint.address().isUnresolved() || endpoint.address().getPort() == 0) {
                throw new ConfigException("cannot listen on " + endpoint.address()
                        + ": give an address of this machine and a fixed port");
            }
            if (options.hasGateway()) {
                HostNetwork.requireFree(
                        endpoint.address().getAddress(), endpoint.address().getPort(), "--port");
            }
            endpoint.readCertificate();
        }
        if (!disks.isHome()) {
            HostNetwork.requireFree(main.address().getAddress(), options.portOfConsole(), "--console-port");
        }
        Optional<Membership> known = disks.membership();
        known.map(Membership::fsid).ifPresent(file()::requireCluster);
        known.ifPresent(RecoveryNotes.ofUser()::requireNotLeftBehind);
        if (known.isEmpty()) {
            requireNewDisks(mayBeEmpty);
        }
        return known;
    }

    void noteMounts() throws InterruptedException {
        disks.onEach(disks.labels().keySet(), disk -> {
            MountCheck.ofProcess().note(disk.path());
            return true;
        });
    }

    private void requireNewDisks(boolean mayBeEmpty) {
        requireAllDisks();
        // The monitor of a host with separate daemons is kept, but only in the cluster that its ceph.conf names.
        DiskDirectory first = disks.all().getFirst();
        if (disks.isHome()
                && disks.isEmpty(first)
                && first.hasMonitor()
                && (options.token() == null || !file().namesCluster())) {
            throw new ConfigException(first.monitor()
                    + " has a monitor: run 'spirula adopt' in its cluster, or delete it if nobody needs it");
        }
        if (!mayBeEmpty) {
            throw new ConfigException("no directory has a cluster: are the disks mounted?");
        }
        for (DiskDirectory disk : disks.all()) {
            if (disks.isRemoved(disk)) {
                throw new ConfigException(disk + " has been removed from its cluster: leave it out, or empty it");
            }
            disks.doubt(disk).ifPresent(doubt -> {
                throw new ConfigException(disk + " is empty, and " + doubt);
            });
        }
    }

    static void lock(DiskSet disks) throws InterruptedException {
        disks.onEach(disks.labels().keySet(), disk -> {
            disk.lock();
            return true;
        });
    }

    private ServerConf file() {
        return new ServerConf(options.conf());
    }

    private SealedText secrets() {
        return options.secrets().text();
    }

    private void requireAllDisks() {
        if (!disks.problems().isEmpty()) {
            throw new ConfigException(disks.problems().getFirst());
        }
    }

    /** Creates a cluster on the empty disks. */
    Membership create(String host, Addresses addresses) throws InterruptedException {
        options.requireSafeSecrets();
        List<DiskDirectory> all = disks.all();
        Layout layout = options.layout();
        // Among peers, further disks join before the pools are created.
        if (layout != null && options.peers() == null && layout.isErasure() && layout.size() > all.size()) {
            throw new ConfigException(
                    "the layout " + layout + " needs " + layout.size() + " disks" + LayoutPlan.fitting(all.size()));
        }
        Instant now = Instant.now();
        int port = options.portOfNewMonitors();
        List<Uuid> uuids =
                Stream.generate(() -> Uuid.random(RANDOM)).limit(all.size()).toList();
        List<MonInfo> monitors = new ArrayList<>();
        for (int slot = 0; slot < Math.min(all.size(), MonitorPlan.MOST); slot++) {
            HostNetwork.requireFree(InetAddress.ofLiteral(addresses.own()), port + slot, "--mon-port");
            monitors.add(MonInfo.of(
                    disks.isHome() ? host : KnownDisk.monitorName(uuids.get(slot)),
                    EntityAddrs.of(EntityAddr.msgr2(addresses.ofMonitors(), port + slot, 0))));
        }
        NewCluster cluster = NewCluster.generate(List.of(), RANDOM, now);
        file().requireMonitors(monitors.stream().map(MonInfo::addrs).toList());
        file().requireCluster(cluster.fsid());
        MonMap map = MonMap.of(cluster.fsid(), 0, now, monitors);
        EntityName client = HostReport.keyOf(host);
        Keyring keys = cluster.keyring().withNewKey(client, EntityAuth.ADMIN_CAPS, RANDOM, now);
        String key = Objects.requireNonNull(keys.key(client)).toBase64();
        var membership = new Membership(
                map.fsid(),
                host,
                addresses.own(),
                addresses.ofMonitors(),
                port,
                new Membership.Key(secrets().seal(key), 1),
                monHost(map),
                List.of(host),
                disks.isHome() ? "" : Objects.toString(layout, Layout.AUTO),
                List.of(),
                List.of());
        disks.update(all, disk -> {
            int osd = all.indexOf(disk);
            DiskLabel label = claim(
                    disk,
                    new DiskLabel(
                            membership,
                            uuids.get(osd),
                            disk.isHome() ? DiskLabel.HOME : osd,
                            DiskLabel.Stage.FOUNDING,
                            osd < monitors.size() ? osd : 0));
            if (osd < monitors.size()) {
                disk.createMonitor(map, keys, secrets());
            }
            return label;
        });
        requireAllDisks();
        relabel(disks, membership);
        Helper.of(options).takeOver(disks);
        out.println("Created the new cluster " + map.fsid() + ".");
        return membership;
    }

    /** Labels a disk that is empty, or has the remains of an interrupted creation. */
    private static DiskLabel claim(DiskDirectory disk, DiskLabel label) throws IOException {
        Files.createDirectories(disk.path());
        disk.lock();
        if (disk.examine() instanceof DiskContents.Labeled(DiskLabel other)) {
            if (other.stage() != DiskLabel.Stage.FOUNDING) {
                throw new ConfigException("another process has just taken " + disk);
            }
            disk.deleteMonitor();
        }
        disk.claim(label);
        return label;
    }

    static String hostName() {
        return HostName.brief().replaceAll("[^A-Za-z0-9_-]", "_").replaceFirst("^(default)?$", "host");
    }

    private Membership joinWith(JoinToken token, @Nullable String given) throws IOException, InterruptedException {
        options.requireSafeSecrets();
        if (!Instant.now().isBefore(token.expiry())) {
            throw new ConfigException(
                    "the join token has expired at " + token.expiry() + ": get a new one with 'spirula token'");
        }
        String address = HostNetwork.choose(
                given, null, MonHostParser.parse(token.monHost()).getFirst().front());
        try {
            return join(token, Addresses.of(address), null);
        } catch (RadosException.TimedOut e) {
            throw new ConfigException(
                    "no monitor answers at " + token.monHost() + ": check the network and the firewall", e);
        } catch (RadosException e) {
            throw new ConfigException("the monitors refuse the join token: get a new one with 'spirula token'", e);
        }
    }

    /**
     * Makes the empty disks those of a further server.
     *
     * @param peers null without {@code --peers}. Among peers, a name is one server, so a known name has new disks
     * @throws RadosException if the monitors do not answer or refuse; the disks are then unchanged
     */
    Membership join(JoinToken token, Addresses addresses, @Nullable PeerView peers) throws InterruptedException {
        if (!disks.all().getFirst().hasMonitor()) {
            HostNetwork.requireFree(InetAddress.ofLiteral(addresses.own()), options.portOfNewMonitors(), "--mon-port");
        }
        file().requireCluster(token.fsid());
        String key;
        ClusterState state;
        String host;
        try (var admin = new ClusterAdmin(token.connect())) {
            state = admin.state();
            if (!state.map().fsid().equals(token.fsid())) { // The next start with this token would be refused.
                throw new ConfigException("the join token is damaged, because it names another cluster than its"
                        + " monitors': copy it again");
            }
            options.secrets()
                    .requireSameAs(
                            admin.run("mon metadata"),
                            peers != null || PoolPlan.layout(state).isPresent());
            if (peers == null || PoolPlan.layout(state).isPresent()) { // The pools wait for all peers.
                requireLayout(options, state);
            }
            int needed = PoolPlan.disksOfFurtherHost(state);
            if (!disks.isHome() && disks.all().size() < needed) {
                throw new ConfigException("this cluster puts several shards on each machine, so a further one needs "
                        + needed + " disks");
            }
            // A home may take the place of an earlier one, or of separate daemons, but not of a server on directories.
            boolean keepsName = disks.isHome()
                    && state.disks().stream().noneMatch(disk -> disk.host().equals(hostName()) && !disk.isAttached());
            host = peers != null ? peers.self() : keepsName ? hostName() : freeName(state);
            requireFormerDisksMounted(state, host);
            if (state.host(host).state() == HostRecord.State.GONE) {
                admin.run(ClusterCommand.removeRecord(HostRecord.RECORDS + host));
            }
            key = admin.key(HostReport.keyOf(host), EntityAuth.ADMIN_CAPS);
        }
        var membership = new Membership(
                state.map().fsid(),
                host,
                addresses.own(),
                addresses.ofMonitors(),
                options.portOfNewMonitors(),
                new Membership.Key(secrets().seal(key), 1),
                state.monHost(),
                state.monitorHosts(),
                peers != null && peers.isFirst()
                        ? PoolPlan.layout(state).map(Layout::toString).orElse("")
                        : "",
                List.of(),
                List.of());
        disks.update(
                disks.all(),
                disk -> claim(
                        disk,
                        new DiskLabel(
                                membership,
                                Uuid.random(RANDOM),
                                disk.isHome() ? DiskLabel.HOME : -1,
                                DiskLabel.Stage.NEW,
                                0)));
        requireAllDisks();
        Helper.of(options).takeOver(disks);
        out.println("Joined the cluster " + membership.fsid() + " as the host " + host + ".");
        return membership;
    }

    private static String freeName(ClusterState state) {
        boolean isTaken = state.map().crushMap().itemId(hostName()) != null
                || state.hosts().containsKey(hostName())
                        && state.host(hostName()).state() != HostRecord.State.GONE;
        return hostName() + (isTaken ? "-" + HexFormat.of().toHexDigits(RANDOM.nextLong(), 6) : "");
    }

    private void requireFormerDisksMounted(ClusterState state, String host) throws InterruptedException {
        disks.onEach(disks.all(), disk -> {
            for (KnownDisk old : state.disks()) {
                if (old.host().equals(host) && disk.isMountPointOf(old)) {
                    throw new ConfigException(disk + " is empty and in the root file system, but osd." + old.osd()
                            + " was there on another device: mount that disk or a new one, or give another directory");
                }
            }
            return true;
        });
        requireAllDisks();
    }

    /** Refuses a {@code --layout} that would have no effect. */
    static void requireLayout(ServerOptions options, ClusterState state) {
        Optional<Layout> actual = PoolPlan.layout(state);
        if (options.layout() != null && !LayoutPlan.hasHad(state, options.layout())) {
            throw new ConfigException("--layout applies to a new cluster, and this one has "
                    + actual.map(layout ->
                                    layout + (LayoutPlan.isPinned(state) ? "" : ", which the manager has chosen"))
                            .orElse("its own pools")
                    + (actual.isPresent() ? ": see 'spirula change-layout'" : ""));
        }
    }

    private Membership resume(Membership last, @Nullable String given) throws IOException, InterruptedException {
        JoinToken token = options.token();
        if (token != null && !token.fsid().equals(last.fsid())) {
            throw new ConfigException("the disks belong to the cluster " + last.fsid() + ", and the token to "
                    + token.fsid() + ": clusters cannot be merged");
        }
        relabel(disks, last);
        Helper.of(options).takeOver(disks);
        LocalMonitors monitors = LocalMonitors.read(disks, secrets());
        Optional<MonMap> stored = monitors.newestMap();
        List<EntityAddrs> known = stored.map(
                        map -> map.members().stream().map(MonInfo::addrs).toList())
                .orElseGet(() -> MonHostParser.parse(last.monHost()));
        Optional<EntityAddr> peer = HostNetwork.peer(last, known);
        int present = stored.map(map -> monitors.membersOf(map).size()).orElse(0);
        boolean hasMajority = present > known.size() / 2;
        if (!hasMajority && peer.isEmpty()) {
            throw new ConfigException("only " + present + " of the " + known.size()
                    + " disks with a monitor are here, and more than half are needed: mount the others, or run 'spirula recover' with the same directories if they are lost"
                    + disks.problems().stream().map(problem -> "; " + problem).collect(Collectors.joining()));
        }
        if (stored.isPresent() && 2 * present >= known.size()) {
            monitors.adopt(stored.get()); // An interrupted recovery has changed only some of the stores.
        }
        Membership now = last;
        if (token != null && Instant.now().isBefore(token.expiry()) && !hasMajority) { // The monitors may have moved.
            now = now.withMonHost(Stream.of((now.monHost() + "," + token.monHost()).split(","))
                    .distinct()
                    .collect(Collectors.joining(",")));
        }
        return resumeAt(now, Addresses.of(HostNetwork.choose(given, last.address(), peer.orElse(null))), monitors);
    }

    /** Resumes disks at an address. If that is a new one, their monitors tell the others. */
    Membership resumeAt(Membership last, Addresses addresses) throws InterruptedException {
        return resumeAt(last, addresses, LocalMonitors.read(disks, secrets()));
    }

    private Membership resumeAt(Membership last, Addresses addresses, LocalMonitors monitors)
            throws InterruptedException {
        Membership now = last.at(
                addresses.own(),
                addresses.ofMonitors(),
                Objects.requireNonNullElse(options.monitorPort(), last.monitorPort()));
        monitors.newestMap()
                .ifPresent(map -> requireFreePorts(now, monitors.membersOf(map).values()));
        return resealed(now);
    }

    private static void requireFreePorts(Membership machine, Collection<DiskLabel> withMonitors) {
        for (DiskLabel label : withMonitors) {
            HostNetwork.requireFree(
                    HostNetwork.ofListeningMonitors(machine),
                    machine.monitorPort() + label.monitorSlot(),
                    "--mon-port");
        }
    }

    private Membership resealed(Membership machine) throws InterruptedException {
        Membership.Key key = machine.key();
        Membership now =
                machine.withKey(new Membership.Key(secrets().reseal(key.secret(), "the disks' labels"), key.number()));
        relabel(disks, now);
        return now;
    }

    static String monHost(MonMap map) {
        return ClusterState.monHost(
                map.members().stream().map(monitor -> monitor.addrs().front()).toList());
    }

    /** Gives all working disks the same membership. */
    static void relabel(DiskSet disks, Membership membership) throws InterruptedException {
        Map<DiskDirectory, DiskLabel> labels = disks.labels();
        disks.update(labels.keySet(), disk -> {
            DiskLabel label = Objects.requireNonNull(labels.get(disk)).with(membership);
            DiskLabel founded =
                    label.stage() == DiskLabel.Stage.FOUNDING ? label.with(label.osd(), DiskLabel.Stage.NEW) : label;
            disk.write(founded);
            return founded;
        });
    }
}
