package io.spirula.mds.data;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.NamespaceMutator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.InodeNumberTables;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the pending operations on files' objects: purges deleted files, completes truncations, recovers the sizes
 * of files whose writers have failed, moves inline data to the pool, and writes backtraces.
 *
 * <p>An operation begins when the inode's record that calls for it is durable. It can be repeated, so the next daemon
 * simply starts it again. Ceph: PurgeQueue and RecoveryQueue.
 */
public final class PurgeQueue {
    /**
     * The number of inodes that are processed concurrently. Concurrency helps because OSDs commit writes in batches.
     * Ceph: mds_max_purge_files.
     */
    private static final int MAX_INODES_IN_FLIGHT = 64;

    /** The delay before a file's backtrace is written. Files that are deleted sooner cost no write. */
    private static final long BACKTRACE_DELAY_NANOS = Duration.ofSeconds(30).toNanos();

    private static final Duration RETRY = Duration.ofSeconds(30);

    /** A callback that runs when the queued operations on a set of inodes have finished. */
    private record FlushWaiter(Set<Long> left, Runnable then) {}

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final FileObjectOps objects;
    private final Consumer<Inode> finished;

    /**
     * The inodes with a truncation, size recovery or inline-data move that clients may be waiting for. They are
     * processed first.
     */
    private final SequencedSet<Long> urgent = new LinkedHashSet<>();

    private final SequencedSet<Long> deleted = new LinkedHashSet<>();
    private final SequencedMap<Long, Long> backtraceDueNanos = new LinkedHashMap<>();
    /** The inodes whose operation an OSD has failed, and that wait for a retry. */
    private final Set<Long> postponed = new HashSet<>();

    private final PurgeThrottle throttle = new PurgeThrottle();
    private final Set<Long> running = new HashSet<>();
    private final List<FlushWaiter> flushes = new ArrayList<>();
    private boolean started;
    private boolean pumping;

    /**
     * Creates the queue.
     *
     * @param finished is called after each operation on an inode
     */
    public PurgeQueue(
            FileTree tree, RankStorage storage, RankClusterAccess cluster, Reactor reactor, Consumer<Inode> finished) {
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.finished = finished;
        objects = new FileObjectOps(storage.pools(), tree.realms(), this::postpone);
    }

    /**
     * Loads the stored purge queue and starts processing it. Called once the clients have reported their open files,
     * and again after each subtree import.
     */
    public void start() {
        started = true;
        InodeNumberTables.visitPurgeQueue(
                storage.tables(),
                (keys, next) -> {
                    keys.forEach(key -> deleted.add(OmapTable.number(key)));
                    next.run();
                },
                this::pump);
    }

    /** Queues the purge, truncation, size recovery or backtrace write that an inode needs, if any. */
    public void examine(Inode inode) {
        if (!started || !mayWorkOn(inode)) {
            return;
        }
        if (inode.isUnreachable()) {
            backtraceDueNanos.remove(inode.ino);
            if (!inode.hasObjects() && inode.ranges().isEmpty()) {
                throttle.refund(inode.ino);
                tree.namespace().purge(inode);
                return;
            }
            deleted.add(inode.ino);
        } else if (inode.mustWaitForData()) {
            urgent.add(inode.ino);
        } else if (inode.needsBacktrace() && isAwaited(inode.ino)) {
            deleted.add(inode.ino);
        } else {
            if (inode.needsBacktrace()) {
                throttle.charge(inode);
                backtraceDueNanos.putIfAbsent(inode.ino, reactor.clock().nanoTime() + BACKTRACE_DELAY_NANOS);
            }
            return;
        }
        throttle.charge(inode);
        pump();
    }

    private boolean mayWorkOn(Inode inode) {
        return !inode.hasDataOperation()
                && !inode.isPurged()
                && !postponed.contains(inode.ino)
                && tree.subtrees().serves(inode);
    }

    private boolean isAwaited(long ino) {
        return !flushes.isEmpty() && flushes.stream().anyMatch(flush -> flush.left.contains(ino));
    }

    /** Starts all queued operations, including delayed backtrace writes, and runs a task when they have finished. */
    public void flush(Runnable then) {
        deleted.addAll(backtraceDueNanos.keySet());
        backtraceDueNanos.clear();
        Set<Long> left = new HashSet<>(deleted);
        left.addAll(urgent);
        left.addAll(running);
        left.addAll(throttle.inLanes());
        flushes.add(new FlushWaiter(left, then));
        pump();
    }

    public int backlog() {
        return urgent.size() + deleted.size() + postponed.size() + running.size() + throttle.parkedCount();
    }

    /** Starts queued operations, up to the limit of inodes in flight. */
    public void pump() {
        if (pumping) {
            return;
        }
        pumping = true;
        for (long ino = next(); ino != 0; ino = next()) {
            long number = ino;
            if (running.add(number)) {
                tree.cache().find(number, inode -> begin(number, inode));
            }
        }
        pumping = false;
        while (!flushes.isEmpty() && flushes.getFirst().left.isEmpty()) {
            flushes.removeFirst().then.run();
        }
    }

    private long next() {
        if (!urgent.isEmpty() && running.size() < 2 * MAX_INODES_IN_FLIGHT) {
            return urgent.removeFirst();
        }
        if (running.size() >= MAX_INODES_IN_FLIGHT) {
            return 0;
        }
        if (!deleted.isEmpty()) {
            return deleted.removeFirst();
        }
        Map.Entry<Long, Long> oldest = backtraceDueNanos.firstEntry();
        boolean due = oldest != null && oldest.getValue() <= reactor.clock().nanoTime();
        return due ? backtraceDueNanos.pollFirstEntry().getKey() : 0;
    }

    private void begin(long ino, @Nullable Inode inode) {
        if (inode == null || !mayWorkOn(inode) || !throttle.admit(inode)) {
            vacate(ino);
            goOnAfter(ino);
            return;
        }
        inode.beginDataOperation();
        long batch = neededBatch(inode);
        if (inode.truncateFrom() > 0 || inode.attributes().inline().isLeaving()) {
            storage.journal().hurry(batch);
        }
        storage.journal().whenDurable(batch, () -> workOrYield(inode));
    }

    /**
     * Returns the journal batch that must be durable before an inode's RADOS objects are changed. It covers the last
     * change of the inode and that of the snapshot table. Otherwise the OSDs could learn a snapshot id that a failover
     * loses, and that is then allocated again.
     */
    private long neededBatch(Inode inode) {
        return Math.max(inode.changedIn(), tree.snapshots().changedIn());
    }

    /**
     * Starts the pending operation on an inode's objects, such as a purge. Queues the inode again instead if its newest
     * change is not durable yet, or if the {@link PurgeThrottle} does not admit it.
     */
    private void workOrYield(Inode inode) {
        Runnable done = () -> {
            vacate(inode.ino);
            end(inode);
            goOnAfter(inode.ino);
        };
        if (storage.journal().isDurable(neededBatch(inode)) && throttle.admit(inode)) {
            work(inode, done);
        } else {
            done.run();
        }
    }

    private void vacate(long ino) {
        running.remove(ino);
        long next = throttle.leave(ino);
        if (next != 0) {
            urgent.add(next);
        }
    }

    private void goOnAfter(long ino) {
        if (!running.contains(ino)
                && !urgent.contains(ino)
                && !deleted.contains(ino)
                && !throttle.inLanes().contains(ino)) {
            if (!postponed.contains(ino) && !backtraceDueNanos.containsKey(ino)) {
                throttle.refund(ino);
            }
            flushes.forEach(flush -> flush.left.remove(ino));
        }
        pump();
    }

    private void end(Inode inode) {
        inode.endDataOperation();
        long ino = inode.ino;
        if (postponed.contains(ino)) {
            reactor.schedule(RETRY, () -> {
                postponed.remove(ino);
                deleted.add(ino);
                pump();
            });
        }
        finished.accept(inode);
    }

    private void postpone(Inode inode, int errno) {
        if (postponed.isEmpty()) {
            cluster.log()
                    .warn("cannot access the objects of inode " + inode + " in pool "
                            + inode.attributes().layout().pool() + ", and will try again: " + Errno.textOf(errno));
        }
        postponed.add(inode.ino);
    }

    /**
     * Returns the completion callback for an operation on an inode's objects. The callback runs {@code record} only if
     * all OSD requests have succeeded, and then runs {@code done} in any case.
     */
    private Runnable ifSucceeded(Inode inode, Runnable done, Runnable record) {
        return () -> {
            if (!postponed.contains(inode.ino)) {
                record.run();
            }
            done.run();
        };
    }

    private void work(Inode inode, Runnable done) {
        NamespaceMutator namespace = tree.namespace();
        if (inode.isUnreachable() && !(inode.needsRecovery() && inode.isInSnapshots())) {
            Runnable purge = ifSucceeded(inode, done, () -> namespace.purge(inode));
            if (inode.attributes().isFile()) {
                objects.remove(inode, purge);
            } else {
                purge.run();
            }
        } else if (inode.truncateFrom() > 0) {
            objects.truncate(inode, ifSucceeded(inode, done, () -> {
                namespace.change(inode, null);
                inode.setTruncateFrom(0);
            }));
        } else if (inode.needsRecovery()) {
            List<Inode.ClientWriteRange> abandoned =
                    inode.ranges().stream().filter(inode::isAbandoned).toList();
            var probe = new FileObjectOps.ProbedSizeAndMtime();
            objects.probe(inode, probe, ifSucceeded(inode, done, () -> recover(inode, probe, abandoned)));
        } else if (inode.attributes().inline().isLeaving()) {
            objects.writeInlineData(
                    inode,
                    ifSucceeded(
                            inode, done, () -> namespace.update(inode, null, now -> now.setInline(InlineData.NONE))));
        } else if (inode.needsBacktrace()) {
            writeBacktrace(inode, done);
        } else {
            done.run();
        }
    }

    private void recover(Inode inode, FileObjectOps.ProbedSizeAndMtime probe, List<Inode.ClientWriteRange> abandoned) {
        tree.namespace().recover(inode, now -> {
            if (probe.bytes > now.size().bytes()) {
                now.setSize(now.size().withBytes(probe.bytes));
                now.modified(Collections.max(List.of(
                        InodeAttributes.plausibleTime(reactor.clock(), probe.mtime),
                        now.times().mtime())));
            }
            if (probe.bytes > 0) {
                now.setInline(InlineData.NONE); // The client has moved the data to the pool.
            }
        });
        inode.markHasObjects();
        inode.setRanges(inode.ranges().stream()
                .filter(range -> !abandoned.contains(range))
                .toList());
    }

    private void writeBacktrace(Inode inode, Runnable done) {
        List<Inode.ParentDentry> written = inode.links();
        // Only the time orders the backtraces that different ranks write in one epoch.
        long version =
                (long) cluster.mdsMap().epoch() << 32 | reactor.clock().now().getEpochSecond();
        objects.writeBacktrace(inode, version, ifSucceeded(inode, done, () -> {
            tree.namespace().save(inode);
            inode.markHasObjects();
            inode.setNeedsBacktrace(inode.needsBacktrace() && !inode.links().equals(written));
        }));
    }

    /**
     * Checks a file's backtrace for a scrub.
     *
     * @param repairs whether to schedule a write if the backtrace is outdated
     * @param then gets whether the backtrace is current or about to be written
     */
    public void checkBacktrace(Inode inode, boolean repairs, Consumer<Boolean> then) {
        if (inode.needsBacktrace()) {
            then.accept(true);
            return;
        }
        inode.pin();
        objects.checkBacktrace(inode, isCurrent -> {
            inode.unpin();
            boolean isGood = isCurrent || inode.needsBacktrace() || inode.isDeleted();
            if (!isGood && repairs) {
                tree.namespace().save(inode);
                inode.setNeedsBacktrace(true);
                examine(inode);
            }
            then.accept(isGood);
        });
    }

    /**
     * Prepares an empty file for a layout with another pool or namespace: removes its first object, which holds only
     * the backtrace, and marks the backtrace to be written again.
     */
    public void leavePool(Inode inode) {
        if (inode.hasObjects()) {
            inode.beginDataOperation(); // The file must not return to this pool and get data before the removal.
            objects.remove(inode, 1, () -> end(inode));
        }
        inode.setNeedsBacktrace(true);
    }
}
