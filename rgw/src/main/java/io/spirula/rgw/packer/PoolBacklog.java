package io.spirula.rgw.packer;

import io.spirula.common.env.Clock;
import io.spirula.rgw.storage.PackIntake;
import io.spirula.rgw.storage.VersionName;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The small versions that wait in one gateway for one pool, in batches that each become a pack. Not thread-safe. */
final class PoolBacklog {
    /** The weight of the batches in flight, in packs. It bounds the memory for their bodies. */
    private static final int PACKS_IN_FLIGHT = 3;

    private static final int BATCHES_IN_FLIGHT = 8;

    /** Versions of one bucket. */
    static final class Batch {
        final String bucketId;
        final Set<VersionName> versions = new LinkedHashSet<>();
        private final long sinceNanos;
        private long dueNanos;
        private long weight;

        /** The number of the bucket's unpacked versions that were removed while this batch filled. */
        private int removals;

        private Batch(String bucketId, long sinceNanos, long dueNanos) {
            this.bucketId = bucketId;
            this.sinceNanos = sinceNanos;
            this.dueNanos = dueNanos;
        }
    }

    private final PackSettings settings;
    private final Clock clock;

    /** The batch that takes the next version, by bucket, oldest first. */
    private final SequencedMap<String, Batch> open = new LinkedHashMap<>();

    private final Queue<Batch> full = new ArrayDeque<>();

    /**
     * The full batches of buckets whose versions are short-lived. They wait until they are due, because removing a
     * packed version costs several times as much.
     */
    private final Queue<Batch> shortLived = new ArrayDeque<>();

    private final Queue<Batch> failed = new ArrayDeque<>();
    private final List<Batch> inFlight = new ArrayList<>();
    private long versions;
    private long weight;

    /** The least time between two retries, or 0 after a success. Each failed attempt leaves a task in the index. */
    private long retryPauseNanos;

    private long lastRetryNanos;

    PoolBacklog(PackSettings settings, Clock clock) {
        this.settings = settings;
        this.clock = clock;
        lastRetryNanos = clock.nanoTime();
    }

    /** Adds a version, unless its bucket's open batch has it. */
    void add(String bucketId, PackIntake.Unpacked version) {
        Batch last = open.get(bucketId);
        if (last != null && last.versions.contains(version.name())) {
            return;
        }
        if (last != null && last.weight + version.weight() > settings.packBytes()) {
            (last.removals > last.versions.size() / 16 ? shortLived : full).add(last);
            open.remove(bucketId);
        }
        Batch batch = open.computeIfAbsent(
                bucketId,
                id -> new Batch(
                        id,
                        clock.nanoTime(),
                        clock.nanoTime() + settings.delay().toNanos()));
        batch.versions.add(version.name());
        versions++;
        batch.weight += version.weight();
        weight += version.weight();
    }

    void countRemoval(String bucketId) {
        Batch batch = open.get(bucketId);
        if (batch != null) {
            batch.removals++;
        }
    }

    /** Returns the oldest batch that is ready, or null. The caller must report its outcome. */
    @Nullable
    Batch take() {
        if (inFlight.size() == BATCHES_IN_FLIGHT
                || inFlight.stream().mapToLong(batch -> batch.weight).sum()
                        > (PACKS_IN_FLIGHT - 1L) * settings.packBytes()) {
            return null;
        }
        Predicate<Batch> isDue = batch -> clock.nanoTime() - batch.dueNanos >= 0;
        boolean mayRetry = clock.nanoTime() - lastRetryNanos >= retryPauseNanos;
        Batch next = Stream.of(
                        full.stream().limit(1),
                        shortLived.stream().limit(1).filter(isDue.or(batch -> weight > settings.backlogBytes() / 2)),
                        failed.stream().limit(mayRetry ? 1 : 0).filter(isDue),
                        open.values().stream().limit(1).filter(isDue.or(batch -> !hasRoom())))
                .flatMap(ready -> ready)
                .min(Comparator.comparingLong(batch -> batch.dueNanos))
                .orElse(null);
        if (next != null) {
            if (next == failed.peek()) {
                failed.remove();
                lastRetryNanos = clock.nanoTime();
            } else if (next == shortLived.peek()) {
                shortLived.remove();
            } else if (!open.remove(next.bucketId, next)) {
                full.remove();
            }
            inFlight.add(next);
        }
        return next;
    }

    void done(Batch batch) {
        inFlight.remove(batch);
        versions -= batch.versions.size();
        weight -= batch.weight;
        retryPauseNanos = 0;
    }

    void retry(Batch batch, Duration delay) {
        inFlight.remove(batch);
        batch.dueNanos = clock.nanoTime() + delay.toNanos();
        failed.add(batch);
        retryPauseNanos = delay.toNanos();
    }

    boolean hasRoom() {
        return weight < settings.backlogBytes();
    }

    long weight() {
        return weight;
    }

    long versions() {
        return versions;
    }

    /** Returns the time for which the oldest version has waited. */
    Duration age() {
        long now = clock.nanoTime();
        return Duration.ofNanos(Stream.of(open.values(), full, shortLived, failed, inFlight)
                .flatMap(Collection::stream)
                .mapToLong(batch -> now - batch.sinceNanos)
                .max()
                .orElse(0));
    }
}
