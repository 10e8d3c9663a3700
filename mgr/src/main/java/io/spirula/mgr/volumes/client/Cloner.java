package io.spirula.mgr.volumes.client;

import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Refusal;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.LeaseStat;
import io.spirula.common.message.cephfs.Listing;
import io.spirula.common.types.Errno;
import io.spirula.librados.Rados;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the data of the pending subvolume clones of one volume. Progress is kept only in memory, so after a failover
 * the next manager starts over in new staging directories. Not thread-safe.
 */
final class Cloner {
    private static final Logger LOG = LoggerFactory.getLogger(Cloner.class);

    /**
     * The maximum number of clones that are copied concurrently, in interleaved time slices. Ceph:
     * max_concurrent_clones.
     */
    private static final int AT_ONCE = 4;

    private static final int OF_A_SUBVOLUME_MAX = 2;
    private static final int CANDIDATES = 64;

    private static final Set<Integer> TEMPORARY = Set.of(Errno.ETIMEDOUT, Errno.EINTR, Errno.EAGAIN);

    /**
     * The delay before a clone whose OSD requests have timed out is retried. Each attempt blocks all other work on the
     * volume.
     */
    private static final Duration REST = Duration.ofMinutes(2);

    /** The state of a volume's clones after one time slice of copying. */
    enum State {
        IDLE,
        BUSY,
        /** All clones that are selected for copying wait to retry after their OSD requests failed. */
        STALLED
    }

    /** A copy in progress from the snapshot directory {@code source} into the staging {@code directory} of a clone. */
    private record Job(String directory, TreeCopy copy, FilePath path, InodeStat source) {}

    private final Clock clock;
    private final Supplier<Rados> connector;

    /** The copy jobs in progress, by the path of their clone. */
    private final Map<String, Job> jobs = new HashMap<>();

    /** The times at which the stalled copies are tried again, by the paths of their clones. */
    private final Map<String, Long> restEndsNanos = new HashMap<>();

    /**
     * The librados client for file data, or null. Connected on first use, and closed when a new copy starts, a step
     * fails or no copy is due.
     */
    private @Nullable Rados rados;

    Cloner(Clock clock, Supplier<Rados> connector) {
        this.clock = clock;
        this.connector = connector;
    }

    /** Copies the data of pending clones for about {@code time}, and returns whether work remains. */
    State work(Directory volumes, Duration time) {
        List<Clone> clones = oneForEachQuota(
                volumes, takingTurns(Clone.waiting(volumes, source -> true, CANDIDATES), Clone::source));
        jobs.keySet()
                .retainAll(clones.stream().map(clone -> clone.base().path()).toList());
        restEndsNanos.keySet().retainAll(jobs.keySet());
        restEndsNanos.values().removeIf(end -> end - clock.nanoTime() <= 0);
        List<Clone> due = clones.stream()
                .filter(clone -> !restEndsNanos.containsKey(clone.base().path()))
                .toList();
        for (Clone clone : due) {
            if (!takeTurn(volumes, clone, time.dividedBy(due.size()))) {
                restEndsNanos.put(clone.base().path(), clock.nanoTime() + REST.toNanos());
                break;
            }
        }
        if (due.isEmpty()) {
            disconnect();
        }
        return clones.isEmpty() ? State.IDLE : due.isEmpty() ? State.STALLED : State.BUSY;
    }

    /**
     * Selects the oldest pending clones to copy, but at most two per source subvolume, whose user could make them slow
     * with huge sparse files.
     */
    static <T> List<T> takingTurns(List<T> waiting, Function<T, Clone.Source> sourceOf) {
        Map<String, Integer> counts = new HashMap<>();
        return waiting.stream()
                .filter(clone -> {
                    Clone.Source source = sourceOf.apply(clone);
                    return counts.merge(source.group() + "/" + source.subvolume(), 1, Integer::sum)
                            <= OF_A_SUBVOLUME_MAX;
                })
                .limit(AT_ONCE)
                .toList();
    }

    /**
     * Keeps only the oldest clone of each subvolume group that has a quota, because each copy assumes that it may use
     * all the quota that is free when it starts.
     */
    private static List<Clone> oneForEachQuota(Directory volumes, List<Clone> clones) {
        Set<String> groups = new HashSet<>();
        return clones.stream()
                .filter(clone -> groups.add(clone.group())
                        || volumes.existing(clone.group()).stat().quota().maxBytes() == 0)
                .toList();
    }

    private Rados connected() {
        if (rados == null) {
            rados = connector.get();
        }
        return rados;
    }

    /** Closes the librados client, if it is connected. */
    void disconnect() {
        if (rados != null) {
            rados.close();
            rados = null;
        }
    }

    /**
     * Copies a clone's data for one time slice, or marks the clone as failed. Returns false if its OSD requests failed
     * with a transient error.
     */
    private boolean takeTurn(Directory volumes, Clone clone, Duration time) {
        String path = clone.base().path();
        Job known = jobs.get(path);
        Job job = known != null && clone.copies().contains(known.directory) ? known : null;
        try {
            if (job == null) {
                disconnect(); // The client's map may be older than the pools of this clone.
                job = begin(volumes, clone);
            }
            advance(clone.base(), job, time);
        } catch (Refusal r) {
            disconnect();
            if (TEMPORARY.contains(r.errno())) {
                if (job == null || !job.copy.isAtData() || !jobs.containsKey(path)) {
                    throw r;
                }
                LOG.warn("the clone {} waits for its OSDs: {}", CommandCall.shown(path), r.text());
                return false;
            }
            // If another manager has discarded the copy, the clone is that manager's.
            if (job == null || clone.copies().contains(job.directory)) {
                LOG.warn("the clone {} has failed: {}", CommandCall.shown(path), r.text());
                fail(volumes, clone, r);
            }
        }
        return true;
    }

    /**
     * Marks a clone as failed. If the extended attributes cannot be written, for example because its user has filled
     * them up, removes the clone from the index instead.
     */
    private static void fail(Directory volumes, Clone clone, Refusal why) {
        try {
            clone.fail(why);
        } catch (Refusal r) {
            if (TEMPORARY.contains(r.errno())) {
                throw r;
            }
            LOG.warn(
                    "cannot mark the clone {} as failed: {}",
                    CommandCall.shown(clone.base().path()),
                    r.text());
            clone.unlinkFromIndex(volumes);
        }
    }

    private void advance(Directory base, Job job, Duration time) {
        long start = clock.nanoTime();
        do {
            if (!job.copy.isAtData()) {
                jobs.remove(base.path()); // The copy begins again if this step fails.
            }
            job.copy.step(base.client(), this::connected);
            jobs.put(base.path(), job);
        } while (!job.copy.isDone() && clock.nanoTime() - start < time.toNanos());
        if (job.copy.isDone()) {
            jobs.remove(base.path());
            complete(base, job);
        }
    }

    private static void complete(Directory base, Job job) {
        // A client can remove the snapshot behind the manager's back, and its objects then look like holes.
        if (TreeCopy.stat(base.client(), job.path).snap() != job.source.snap()) {
            throw new Refusal(Errno.ENOENT, "the snapshot was replaced during the copy");
        }
        // The quota comes last, because the source may have exceeded it.
        Directory data = base.existing(job.directory);
        data.setAttribute(
                "ceph.quota.max_bytes", Long.toString(job.source.quota().maxBytes()));
        data.setAttribute(
                "ceph.quota.max_files", Long.toString(job.source.quota().maxFiles()));
        base.rename(job.directory, base, UUID.randomUUID().toString());
    }

    /**
     * Returns the bytes that a clone may use under its subvolume group's quota. The clone's own directory holds only
     * trash so far, which does not count.
     */
    private static long roomBytes(InodeStat group, InodeStat base) {
        long used = Math.max(0, group.tree().bytes() - base.tree().bytes());
        return group.quota().maxBytes() > 0 ? group.quota().maxBytes() - used : Long.MAX_VALUE;
    }

    private static Job begin(Directory volumes, Clone clone) {
        clone.discardCopies(volumes);
        if (clone.isComplete()) {
            throw new Refusal(Errno.EAGAIN, "another manager has just completed a clone");
        }
        Clone.Source source = clone.source();
        Directory from = volumes.existing(source.group()).existing(source.subvolume());
        FilePath path = TreeCopy.below(
                from.snapshot(source.snapshot()),
                SubvolumeCommand.dataIn(from, source.snapshot()).name());
        Directory base = clone.base();
        InodeStat stat = TreeCopy.stat(base.client(), path);
        long room = roomBytes(volumes.existing(clone.group()).stat(), base.stat());
        String name = Clone.STAGING + UUID.randomUUID();
        var entry = new Listing.Entry(Bytes.of(name), LeaseStat.NONE, stat);
        base.client().call(TreeCopy.creation(base.client(), base.stat().ino(), entry));
        Directory data = base.existing(name);
        FileLayout layout = from.layoutOf(stat);
        data.setAttribute("ceph.dir.layout.pool", clone.pool().isEmpty() ? Long.toString(layout.pool()) : clone.pool());
        if (!layout.namespace().isEmpty()) {
            // In Ceph a clone shares its source's namespace, and so the keys of either reach the objects of both.
            SubvolumeCommand.isolate(data, clone.group(), clone.name());
        }
        return new Job(name, new TreeCopy(path, stat, data.stat().ino(), room), path, stat);
    }
}
