package io.spirula.host;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.format.ShellWords;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.disk.Devices;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.setup.NewCluster;
import io.spirula.host.setup.NewOsd;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskSize;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.plan.MonitorPlan;
import io.spirula.mgr.plan.RetiredDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after one directory, on a thread of its own: prepares a new disk, runs the disk's OSD and monitor, and stops
 * them when the disk goes away. No other thread of a running server touches the directory, apart from those daemons'.
 */
final class DiskAgent {
    private static final Logger LOG = LoggerFactory.getLogger(DiskAgent.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** The failures in a row after which a monitor on a working disk gets a new store. */
    private static final int MONITOR_FAILURES = 3;

    private final DiskDirectory disk;
    private final ClusterLink link;
    private final HostDaemons daemons;

    /** Whether an empty directory may become a further disk. That is decided once, so that no later event causes it. */
    private volatile boolean mayAdd;

    /** The uuid of the disk whose daemons run, or null if the directory has none. */
    private @Nullable Uuid attached;

    private volatile @Nullable Membership membershipOnDisk;
    private volatile @Nullable Supervisor osd;
    private volatile @Nullable Supervisor monitor;
    private volatile EntityAddr monitorAddress = EntityAddr.NONE;
    private volatile String problem = "";

    /** The reason why the directory is left alone although nothing is wrong, or an empty string. */
    private volatile String unused = "";

    private volatile boolean hasLooked;
    private volatile int id = -1;

    DiskAgent(DiskDirectory disk, ClusterLink link, HostDaemons daemons, boolean mayAdd) {
        this.disk = disk;
        this.link = link;
        this.daemons = daemons;
        this.mayAdd = mayAdd;
    }

    /** @param disks the disks with which the server has started */
    void start(DiskSet disks) {
        if (disks.all().contains(disk)
                && !disks.isEmpty(disk)
                && !disks.isRemoved(disk)
                && !disks.labels().containsKey(disk)) {
            problem = "it has failed or hung at the start";
            hasLooked = true;
        }
        link.follow(
                "disk",
                () -> {
                    disks.awaitIdle(disk);
                    problem = attempt();
                    hasLooked = true;
                },
                () -> false);
    }

    DiskDirectory disk() {
        return disk;
    }

    /** Returns what keeps the disk from serving, or an empty string. */
    private String attempt() throws InterruptedException {
        try {
            DiskContents contents = disk.examine();
            if (contents instanceof DiskContents.Foreign || contents instanceof DiskContents.Unusable) {
                unused = "";
            }
            if (!(contents instanceof DiskContents.Labeled(DiskLabel same)
                            && (attached == null || same.uuid().equals(attached)))
                    && !detach()) {
                return "the daemons of its former disk hang: restart the server";
            }
            return switch (contents) {
                case DiskContents.Labeled(DiskLabel label) -> serve(label);
                case DiskContents.Removed(DiskLabel label) -> finishRemoval(label);
                case DiskContents.Empty _ -> considerEmpty();
                case DiskContents.Foreign(String file) -> "it has other files, such as '" + file + "'";
                case DiskContents.Unusable(String reason) -> reason;
            };
        } catch (RadosException.TimedOut e) {
            return problem; // The server reports that the monitors do not answer.
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot use {}", disk, e);
            return DiskSet.describe(e);
        }
    }

    private boolean detach() throws IOException, InterruptedException {
        if (!stopDaemons(true)) {
            return false;
        }
        attached = null;
        id = -1;
        membershipOnDisk = null;
        link.release(disk);
        disk.unlock();
        return true;
    }

    /** Stops the OSD, and perhaps the monitor. Returns false if one hangs. */
    private boolean stopDaemons(boolean includesMonitor) throws InterruptedException {
        Stream<Supervisor> daemons = includesMonitor ? Stream.concat(osd(), monitor()) : osd();
        if (!Supervisor.stop(daemons.toList(), STOP_TIMEOUT)) {
            return false;
        }
        osd = null;
        if (includesMonitor) {
            monitor = null;
        }
        return true;
    }

    private String considerEmpty() throws IOException, InterruptedException {
        ClusterLink.Snapshot cluster = link.latest();
        if (cluster == null || disk.isHome()) {
            return mayAdd && !disk.isHome() ? "" : "it is empty";
        }
        List<KnownDisk> missing = link.missing(cluster.state());
        for (KnownDisk old : missing) { // Among peers, the old disk becomes a SupersededDisk.
            mayAdd &= daemons.discovery().peers().isPresent() && !disk.isMountPointOf(old);
        }
        Uuid uuid = Uuid.random(new SecureRandom());
        OptionalInt number = mayAdd ? OptionalInt.of(-1) : ReplacementRequest.accept(disk, uuid, link, cluster.admin());
        unused = number.isEmpty() && missing.isEmpty()
                ? "is empty"
                        + MountCheck.ofProcess()
                                .doubt(disk.path())
                                .map(doubt -> ", and " + doubt + "; then restart the server")
                                .orElse(": a disk that is mounted there is added at the next start")
                : "";
        if (number.isEmpty()) {
            return missing.isEmpty()
                    ? ""
                    : "it is empty while a disk is missing: mount that disk, or run 'spirula replace-disk "
                            + ShellWords.quoted(disk.toString()) + "' if this is its replacement";
        }
        disk.claim(new DiskLabel(link.membership(), uuid, number.getAsInt(), DiskLabel.Stage.NEW, 0));
        MountCheck.ofProcess().note(disk.path());
        link.wake();
        return "";
    }

    private String serve(DiskLabel found) throws IOException, InterruptedException {
        mayAdd = false;
        Membership machine = link.membership();
        if (!found.membership().fsid().equals(machine.fsid()) || machine.excludes(found.membership())) {
            return "it belongs to another cluster, or 'spirula recover' has given it up";
        }
        DiskLabel label = found.with(machine);
        ClusterLink.Snapshot cluster = link.latest();
        if (cluster == null) {
            link.announce(disk.announced());
        } else if (label.isHome() && link.assignment(cluster).isGone()) {
            if (detach()) {
                disk.giveUp(label);
            }
            return "";
        } else {
            disk.forgetAnnounced();
        }
        if (cluster != null
                && wasRemoved(label, cluster.state())
                && wasRemoved(label, cluster.admin().state())) {
            if (detach() && !cluster.state().monitors().containsKey(label.monitor())) {
                disk.deleteMonitor();
                // Monitors from a backup may know none of a machine's disks, which then have its only key.
                if (isDrained(label, cluster.state())
                        || link.hasAnyOsd()
                        || link.assignment(cluster).isGone()) {
                    disk.giveUp(label);
                }
            }
            unused = whyRemoved(label);
            return "";
        }
        if (cluster == null && !unused.isEmpty() && !disk.hasMonitor()) {
            return "";
        }
        unused = "";
        if (label.osd() >= 0 && !link.claim(label.osd(), disk)) {
            return "another directory has osd." + label.osd();
        }
        attached = label.uuid();
        if (osd().anyMatch(Supervisor::isWaiting)) {
            disk.unlock();
        } else {
            disk.lock();
        }
        if (cluster == null) {
            if (monitor == null && disk.hasMonitor()) {
                startMonitor(label);
            }
            return "";
        }
        Assignment assignment = link.assignment(cluster);
        if (!label.isHome()) {
            label = followOsd(label, cluster, assignment);
        }
        if (assignment.mayRun("mon." + label.monitor())) {
            followMonitorPlan(label, cluster, assignment);
        } else {
            // OSDs tell a monitor that they stop, which spares their PGs a wait.
            boolean isLast = !assignment.rests()
                    || cluster.state().runningDisks().stream()
                            .noneMatch(one -> one.host().equals(machine.host()));
            if (isLast
                    && assignment.stopsMonitor(label.monitor())
                    && Supervisor.stop(monitor().toList(), STOP_TIMEOUT)) {
                monitor = null;
            }
            updateClientFiles(label, cluster);
        }
        return osd().filter(Supervisor::isWaiting)
                .flatMap(failed -> Stream.ofNullable(failed.lastFailure()))
                .map(DiskSet::describe)
                .findFirst()
                .orElse("");
    }

    /** Creates, starts or stops the OSD, and returns the label that the disk then has. */
    private DiskLabel followOsd(DiskLabel found, ClusterLink.Snapshot cluster, Assignment assignment)
            throws IOException, InterruptedException {
        DiskLabel label = found.stage() == DiskLabel.Stage.READY || assignment.rests()
                ? found
                : createOsd(found, cluster.admin());
        if (assignment.isRetired(label.uuid())) {
            stopDaemons(false);
            unused = "is osd." + label.osd() + ", which is being removed";
        } else if (!assignment.mayRun("osd." + label.osd()) || osd().anyMatch(Supervisor::isStopped)) {
            stopDaemons(false);
        } else if (isDrained(label, cluster.state())) {
            forgetErasure(label, cluster); // Its removal was cancelled, so it may get the only copy of something.
        } else if (osd == null) {
            register(label, cluster);
            daemons.options()
                    .mediumOf(disk.path())
                    .ifPresent(medium -> MediaPlan.reclassify(cluster.state(), label.osd(), medium)
                            .forEach(cluster.admin()::change));
            link.unlessStopped(() -> osd = daemons.startOsd(disk, label, cluster.state()));
        } else if (osd().noneMatch(Supervisor::isWaiting)) {
            new DiskSize(label.osd(), label.uuid(), disk.path().toFile().getTotalSpace())
                    .report(cluster.state())
                    .ifPresent(cluster.admin()::run);
        }
        return label;
    }

    /** Deletes the store of a disk that is given up, but only if it was drained: it may have the last copy of data. */
    private String finishRemoval(DiskLabel label) throws IOException {
        unused = whyRemoved(label);
        ClusterLink.Snapshot cluster = link.latest();
        if (cluster == null
                || label.isHome()
                || !label.membership().fsid().equals(link.membership().fsid())) {
            return "";
        }
        if (cluster.state().hasOsd(label.osd(), label.uuid())) {
            if (Files.exists(disk.osd()) && !link.membership().excludes(label.membership())) {
                disk.takeBack(label.with(link.membership()));
            }
        } else if (isDrained(label, cluster.state())) {
            disk.deleteOsd();
            link.erased.add(label.uuid().toString());
            forgetErasure(label, cluster);
        }
        return "";
    }

    private static void forgetErasure(DiskLabel label, ClusterLink.Snapshot cluster) {
        cluster.admin().run(ClusterCommand.removeRecord(RetiredDisk.erasureRecord(label.uuid())));
    }

    private static String whyRemoved(DiskLabel label) {
        return label.isHome()
                ? "was the home of a host that has been removed"
                : "was osd." + label.osd() + ", which has been replaced or removed: empty it to use it again";
    }

    private static boolean isDrained(DiskLabel label, ClusterState state) {
        return state.records().containsKey(RetiredDisk.erasureRecord(label.uuid()));
    }

    private static boolean wasRemoved(DiskLabel label, ClusterState state) {
        return label.stage() == DiskLabel.Stage.READY && !state.hasOsd(label.osd(), label.uuid());
    }

    private DiskLabel createOsd(DiskLabel label, ClusterAdmin admin) throws IOException, InterruptedException {
        NewOsd created = NewOsd.register(admin, label.uuid().toString(), label.osd());
        DiskLabel ready = label.with(created.id(), DiskLabel.Stage.READY);
        link.claim(ready.osd(), disk);
        daemons.createOsd(disk, ready, created);
        disk.write(ready);
        return ready;
    }

    private void register(DiskLabel label, ClusterLink.Snapshot cluster) throws IOException {
        var known = new KnownDisk(
                label.osd(), label.uuid(), label.membership().host(), Devices.under(disk.path()), disk.toString());
        if (!cluster.state().disks().contains(known)) {
            cluster.admin().run(known.register());
        }
    }

    private void followMonitorPlan(DiskLabel label, ClusterLink.Snapshot cluster, Assignment assignment)
            throws IOException, InterruptedException {
        ClusterState state = cluster.state();
        String name = label.monitor();
        if (monitor().anyMatch(Supervisor::isStopped)
                && Supervisor.stop(monitor().toList(), STOP_TIMEOUT)) {
            monitor = null;
        }
        if (monitor == null && disk.hasMonitor()) {
            startMonitor(label);
        }
        Supervisor running = monitor;
        boolean isMember = state.monitors().containsKey(name);
        // A new store does not help a monitor that cannot get its wrapping key.
        boolean isBroken = running == null
                || running.isWaiting()
                        && running.failures() >= MONITOR_FAILURES
                        && !label.isHome() // An operator may be working on its store.
                        && !assignment.isBeingUpgraded()
                        && (daemons.secrets().wrapping().isNone()
                                || !(running.lastFailure() instanceof ConfigException));
        if (isMember
                && isBroken
                && !state.quorum().contains(name)
                && (label.isHome() || state.map().isUp(label.osd()))) {
            cluster.admin().change(MonitorPlan.remove(name)); // A new store must not vote under the old one's name.
        } else if (!isMember
                && running != null
                && running.isWaiting()
                && Supervisor.stop(List.of(running), STOP_TIMEOUT)) {
            monitor = null;
            if (!cluster.admin().state().monitors().containsKey(name)) {
                disk.deleteMonitor();
                link.releaseMonitorSlot(disk);
            }
        } else if (running == null
                && assignment.addsMonitor(name)
                && new Assignment(cluster.admin().state(), assignment.host()).addsMonitor(name)) {
            addMonitor(label, cluster);
        } else {
            updateClientFiles(label, cluster);
        }
    }

    private void updateClientFiles(DiskLabel label, ClusterLink.Snapshot cluster) throws IOException {
        if (label.isHome() && !disk.hasMonitor()) { // Its own key can be revoked, and the administrator's is shared.
            disk.write(label);
        } else if ((label.isHome() || label.stage() == DiskLabel.Stage.READY)
                && (!label.membership().equals(membershipOnDisk) || disk.hasLostKeyring())) {
            disk.write(label);
            WrappingKey wrapping = daemons.secrets().wrapping();
            if (!wrapping.isNone()) {
                disk.deletePlainKeys();
            }
            disk.writeClientFiles(
                    label,
                    Keyring.of(NewCluster.ADMIN, CryptoKey.parse(cluster.admin().key(NewCluster.ADMIN))),
                    wrapping,
                    daemons.optionsOfTools());
            membershipOnDisk = label.membership();
            id = label.osd();
        }
    }

    private void addMonitor(DiskLabel label, ClusterLink.Snapshot cluster) throws IOException {
        Map<String, EntityAddr> others = cluster.state().monitors();
        DiskLabel placed = IntStream.range(0, Membership.MONITOR_PORTS)
                .mapToObj(label::withMonitorSlot)
                .filter(one -> !others.containsValue(one.monitorAddress()))
                .filter(one -> HostNetwork.whyTaken(
                                HostNetwork.ofListeningMonitors(one.membership()),
                                one.monitorAddress().port())
                        .isEmpty())
                .filter(one -> link.claimMonitorSlot(one.monitorSlot(), disk))
                .findFirst()
                .orElseThrow(() -> new IOException("no port is free for its monitor"));
        LOG.info("adding mon.{} on {}", label.monitor(), disk);
        disk.write(placed);
        List<MonInfo> members = others.entrySet().stream()
                .map(other -> MonInfo.of(other.getKey(), EntityAddrs.of(other.getValue())))
                .toList();
        var key = new EntityAuth(CryptoKey.parse(cluster.admin().key(NewCluster.MONITORS)), EntityAuth.MON_CAPS);
        disk.createMonitor(
                MonMap.of(label.membership().fsid(), 0, Instant.now(), members),
                Keyring.EMPTY.with(NewCluster.MONITORS, key),
                daemons.secrets());
        startMonitor(placed);
    }

    private void startMonitor(DiskLabel label) {
        monitorAddress = label.monitorAddress();
        link.unlessStopped(() -> monitor = daemons.startMonitor(disk, label));
    }

    void forgetKeyring() {
        try {
            disk.forgetKeyring();
        } catch (IOException e) {
            LOG.warn("cannot delete the administrator's keyring: {}", e.toString());
        }
    }

    boolean hasStored(Membership.Key key) {
        Membership stored = membershipOnDisk;
        return stored != null && stored.key().equals(key);
    }

    Stream<Supervisor> osd() {
        return Stream.ofNullable(osd);
    }

    Stream<Supervisor> monitor() {
        return Stream.ofNullable(monitor);
    }

    /** Returns the address of the disk's monitor, if it has one. */
    Stream<EntityAddr> monitorAddress() {
        return monitor().map(_ -> monitorAddress);
    }

    /** Returns whether the disk may have a monitor that does not listen yet. */
    boolean isStartingMonitor() {
        return !hasLooked || monitor().anyMatch(Supervisor::isStarting);
    }

    /** Returns whether the disk's OSD is up, or will not be without help. */
    boolean isSettled(ClusterState state) {
        return !problem.isEmpty()
                || !unused.isEmpty()
                || disk.isHome() && hasLooked
                || id >= 0
                        && (state.map().isUp(id) && osd().noneMatch(Supervisor::isStarting)
                                || !new Assignment(state, link.membership().host()).mayRun("osd." + id));
    }

    /** Returns the ceph.conf on the disk if the disk works. */
    Optional<Path> conf() {
        return problem.isEmpty() && unused.isEmpty() && id >= 0 ? Optional.of(disk.conf()) : Optional.empty();
    }

    /** Returns why the directory is not used, if that is no fault. */
    Optional<String> unused() {
        return Optional.of(unused).filter(text -> !text.isEmpty()).map(text -> disk + " " + text);
    }

    Optional<String> warning() {
        return Optional.of(problem).filter(text -> !text.isEmpty()).map(text -> disk + " cannot be used: " + text);
    }
}
