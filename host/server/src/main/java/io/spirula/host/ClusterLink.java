package io.spirula.host;

import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.Membership;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.RetiredDisk;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that a server's threads share: its membership, its session with the monitors, and the disks that it has
 * found.
 */
final class ClusterLink {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /** The directories by the numbers of their OSDs. A number has at most one. */
    private final Map<Integer, DiskDirectory> present = new ConcurrentHashMap<>();

    private final Map<Integer, DiskDirectory> monitorSlots = new HashMap<>();
    private volatile Membership membership;
    private volatile @Nullable Snapshot latest;
    private volatile Map<String, String> announced = Map.of();
    private volatile boolean isStopped;
    private long events;

    /** The uuids of the OSDs whose stores this server has deleted. */
    final Set<String> erased = ConcurrentHashMap.newKeySet();

    /** Work that a thread of the server repeats. */
    interface Task {
        void run() throws InterruptedException;
    }

    /** A state of the cluster, and the session that has read it. */
    record Snapshot(ClusterAdmin admin, ClusterState state) {}

    ClusterLink(Membership membership) {
        this.membership = membership;
    }

    Membership membership() {
        return membership;
    }

    /** Returns the last state, or null while the monitors do not answer. */
    @Nullable
    Snapshot latest() {
        return latest;
    }

    Assignment assignment(Snapshot cluster) {
        return new Assignment(cluster.state(), membership.host());
    }

    /** Gives the daemons that start from now on other addresses. */
    synchronized void moveTo(String address, String monHost) {
        membership = membership.at(address, address, membership.monitorPort()).withMonHost(monHost);
    }

    synchronized void addDisk(DiskDirectory disk) {
        membership = membership.withDisk(disk.toString());
    }

    /** Replaces this server's key. Each disk's agent stores it at the next state. */
    synchronized void setKey(String sealed) {
        membership =
                membership.withKey(new Membership.Key(sealed, membership.key().number() + 1));
    }

    /** Returns the addresses that a disk has had from {@code spirula set-address} since the quorum was lost. */
    Map<String, String> announced() {
        return announced;
    }

    void announce(Map<String, String> addresses) {
        announced = addresses.isEmpty() ? announced : addresses;
    }

    /** Starts a thread that runs a task at each new state, and every few seconds, until {@link #stop}. */
    void follow(String name, Task task, BooleanSupplier isDone) {
        Thread.ofPlatform().name(name).daemon().start(() -> {
            try {
                for (long seen = 0; !isStopped && !isDone.getAsBoolean(); seen = awaitNews(seen, PERIOD)) {
                    task.run();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Ends the threads of {@link #follow}, and lets them start no further daemon. */
    synchronized void stop() {
        isStopped = true;
        publish(null);
    }

    /** Starts a daemon, unless the server is stopping. */
    synchronized void unlessStopped(Runnable start) {
        if (!isStopped) {
            start.run();
        }
    }

    synchronized void publish(@Nullable Snapshot snapshot) {
        if (snapshot != null) {
            announced = Map.of();
            membership = membership.withMonitors(snapshot.state.monHost(), snapshot.state.monitorHosts());
        }
        latest = snapshot;
        wake();
    }

    synchronized void wake() {
        events++;
        notifyAll();
    }

    /** Waits for the next state, unless one has arrived since the call that returned {@code seen}. */
    @SuppressWarnings("WaitNotInLoop") // An early return only makes the caller look again.
    private synchronized long awaitNews(long seen, Duration timeout) throws InterruptedException {
        if (events == seen) {
            wait(timeout.toMillis());
        }
        return events;
    }

    /** Notes that a directory has an OSD. Returns false if another directory has it. */
    boolean claim(int osd, DiskDirectory disk) {
        return present.computeIfAbsent(osd, _ -> disk) == disk;
    }

    /** Returns whether a directory of this machine has an OSD. */
    boolean has(int osd) {
        return present.containsKey(osd);
    }

    boolean hasAnyOsd() {
        return !present.isEmpty();
    }

    /** Reserves a port for a disk's new monitor, which may not listen yet. Returns false if another disk has it. */
    synchronized boolean claimMonitorSlot(int slot, DiskDirectory disk) {
        releaseMonitorSlot(disk);
        return monitorSlots.putIfAbsent(slot, disk) == null;
    }

    synchronized void releaseMonitorSlot(DiskDirectory disk) {
        monitorSlots.values().remove(disk);
    }

    void release(DiskDirectory disk) {
        releaseMonitorSlot(disk);
        present.values().remove(disk);
    }

    /** Returns the labeled disks that this machine should have, and has in none of its directories. */
    List<KnownDisk> missing(ClusterState state) {
        return state.disks().stream()
                .filter(disk -> disk.host().equals(membership.host()) && !present.containsKey(disk.osd()))
                .filter(disk -> !disk.isAttached() && !RetiredDisk.isRetired(state, disk))
                .toList();
    }
}
