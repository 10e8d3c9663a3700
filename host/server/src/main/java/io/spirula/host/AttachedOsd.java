package io.spirula.host;

import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.disk.Devices;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.OsdDirectory;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskRemoval;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.RetiredDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks after one OSD in Ceph's directory for it, on a thread of its own. That directory links to the OSD's disks,
 * which may be raw or encrypted. The cluster's records say which of these OSDs a server has.
 */
final class AttachedOsd {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration UNLOCK_PERIOD = Duration.ofSeconds(30);

    private final KnownDisk disk;
    private final OsdDirectory directory;
    private final ClusterLink link;
    private final HostDaemons daemons;
    private final DeviceAccess devices;
    private volatile @Nullable Supervisor osd;
    private volatile String problem = "";
    private volatile boolean isDone;
    private long nextUnlockNanos = System.nanoTime();

    AttachedOsd(KnownDisk disk, ClusterLink link, HostDaemons daemons) {
        this.disk = disk;
        this.link = link;
        this.daemons = daemons;
        directory = new OsdDirectory(Path.of(disk.path()));
        devices = new DeviceAccess(Helper.of(daemons.options()));
    }

    void start() {
        link.follow("disk", () -> problem = attempt(), () -> isDone);
    }

    private String attempt() throws InterruptedException {
        ClusterLink.Snapshot cluster = link.latest();
        try {
            return cluster == null ? problem : follow(cluster, link.assignment(cluster));
        } catch (RadosException.TimedOut e) {
            return problem; // The server reports that the monitors do not answer.
        } catch (IOException | RuntimeException e) {
            return DiskSet.describe(e);
        }
    }

    private String follow(ClusterLink.Snapshot cluster, Assignment assignment)
            throws IOException, InterruptedException {
        ClusterState state = cluster.state();
        KnownDisk known = state.disk(disk.osd())
                .filter(one -> one.uuid().equals(disk.uuid()) && one.host().equals(disk.host()))
                .orElse(null);
        if (known == null || state.isDestroyed(disk.osd())) {
            if (stop()) {
                if (known != null && assignment.mayErase(disk.uuid())) {
                    erase(cluster);
                }
                isDone = known == null;
            }
            return "";
        }
        if (assignment.isRetired(disk.uuid())
                || !assignment.mayRun("osd." + disk.osd())
                || osd().anyMatch(Supervisor::isStopped)) {
            stop();
            return "";
        }
        Supervisor running = osd;
        if (running != null && !running.isWaiting()) {
            return "";
        }
        if (System.nanoTime() - nextUnlockNanos < 0) {
            return problem;
        }
        nextUnlockNanos = System.nanoTime() + UNLOCK_PERIOD.toNanos();
        devices.unlockAllOf(directory, cluster.admin());
        if (running != null) {
            return running.problem();
        }
        if (!directory.isComplete()) {
            nextUnlockNanos = System.nanoTime();
            return "its disk is missing or not mounted";
        }
        var present = new KnownDisk(disk.osd(), disk.uuid(), disk.host(), Devices.under(directory.path()), disk.path());
        if (!present.equals(known)) {
            cluster.admin().run(present.register());
        }
        link.unlessStopped(() -> osd = daemons.startOsd(disk, state));
        return "";
    }

    private boolean stop() throws InterruptedException {
        boolean hasStopped = Supervisor.stop(osd().toList(), STOP_TIMEOUT);
        if (hasStopped) {
            osd = null;
            nextUnlockNanos = System.nanoTime();
        }
        return hasStopped;
    }

    /** Deletes the store of a drained OSD, which may have the keys of S3 users, and releases its disk. */
    private void erase(ClusterLink.Snapshot cluster) throws IOException {
        if (directory.erase(disk.osd(), disk.uuid())) {
            link.erased.add(disk.uuid().toString());
        } else { // Its data disk is dead, and the database would take the space of other OSDs.
            for (Path database : devices.databasesOf(disk.uuid(), cluster.admin())) {
                DirectoryTreeDeleter.delete(database);
            }
        }
        devices.release(
                directory,
                disk.uuid(),
                cluster.state().removal(disk.osd()).filter(DiskRemoval::zaps).isPresent());
        cluster.admin().run(ClusterCommand.removeRecord(RetiredDisk.erasureRecord(disk.uuid())));
    }

    KnownDisk disk() {
        return disk;
    }

    Stream<Supervisor> osd() {
        return Stream.ofNullable(osd);
    }

    /** Returns whether the OSD has left this server, and has stopped. */
    boolean isDone() {
        return isDone;
    }

    /** Returns whether the OSD is up, or will not be without help. */
    boolean isSettled(Assignment assignment) {
        return !problem.isEmpty()
                || !assignment.mayRun("osd." + disk.osd())
                || assignment.state().isDestroyed(disk.osd())
                || assignment.state().map().isUp(disk.osd()) && osd().anyMatch(daemon -> !daemon.isStarting());
    }

    /** Returns why the OSD does not run, or an empty string. */
    String problem() {
        return problem;
    }
}
