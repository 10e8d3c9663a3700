package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Summarized;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends changed object versions to one peer zone, and removes their sync log entries when that zone has stored them.
 * The queue is only in memory and may drop entries, because the {@link SyncLogReader} reads them from the stored log
 * again.
 *
 * <p>Small versions are batched. Large versions are sent piece by piece, and may use only some of the concurrent
 * requests, so that they never delay small versions. If only one request at a time is allowed, small and large versions
 * take turns.
 */
final class SyncOutbox {
    private static final int MAX_MARKS = 10_000;
    private static final int BATCH_VERSIONS = 128;
    private static final int BATCH_BYTES = 1 << 20;

    /** The bytes by which the encryption may lengthen a small object. */
    private static final int SLACK_BYTES = 1 << 10;

    /**
     * The number of requests after which a large object goes to the back of the queue, so that other large objects make
     * progress.
     */
    private static final int REQUESTS_PER_SLICE = 16;

    /**
     * The maximum data in a request for a large object. It exceeds one piece, so that the short last piece of a part
     * needs no round trip of its own.
     */
    private static final int LARGE_BYTES = BlobStore.PIECE_BYTES * 3 / 2;

    /** The time for which changes are batched before a request is sent. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(100);

    private static final Duration PAUSE = Duration.ofMillis(250);

    /**
     * The number of concurrent requests that saturates most links between zones. Further requests mostly wait in
     * network queues and add no throughput.
     */
    private static final int USUAL_WINDOW = 4;

    /**
     * The request latency below which the number of concurrent requests to the peer zone may grow beyond
     * {@link #USUAL_WINDOW}.
     */
    private static final Duration QUICK = Duration.ofSeconds(1);

    /** The longest time after which the changes of a bucket are sent again if one of them has failed. */
    static final Duration RETRY = Duration.ofSeconds(10);

    /**
     * The request latency above which the window of requests in flight shrinks. Otherwise all would time out on a slow
     * link.
     */
    private static final Duration SLOW = Duration.ofSeconds(10);

    /** An object version queued for sending to the peer zone, with its sync log entries. */
    private static final class QueuedVersion {
        final Bucket bucket;
        final List<SyncLogEntry> marks;

        /** The index of the next data piece that the peer zone has asked for. */
        long next;

        /** The number of replies in which the peer zone has asked for more pieces of this version. */
        int rounds;

        QueuedVersion(Bucket bucket, List<SyncLogEntry> marks) {
            this.bucket = RealmView.brief(bucket);
            this.marks = marks;
        }

        /**
         * Returns the maximum bytes of data for the next request. It is 0 in the first request for a large version,
         * which only asks where to resume.
         */
        int bytes() {
            long size = marks.stream().mapToLong(SyncLogEntry::size).max().orElse(0);
            return rounds > 0 ? LARGE_BYTES : size == 0 || size > BATCH_BYTES ? 0 : (int) size + SLACK_BYTES;
        }
    }

    /** The latest replication failure in a bucket, with the times of the first and of the latest failure. */
    record BucketFailure(String text, long sinceNanos, long atNanos) {
        /**
         * The time after which a bucket's replication failure counts as resolved if it has not recurred. This applies
         * even if the bucket's sync log never becomes empty.
         */
        private static final Duration LIFE = Duration.ofMinutes(1);

        boolean isOver(long nowNanos) {
            return nowNanos - atNanos > LIFE.toNanos();
        }

        /** Returns whether a retry is due. The backoff grows while the failures continue. */
        boolean isDue(long nowNanos) {
            return nowNanos - atNanos >= Math.min(RETRY.toNanos(), (atNanos - sinceNanos) / 2);
        }
    }

    private final RealmView zones;
    private final ZoneRpcClient link;
    private final SyncLimits limits;
    private final Deque<QueuedVersion> small = new ArrayDeque<>();
    private final Deque<QueuedVersion> large = new ArrayDeque<>();

    /** The nonces of the sync log entries that are queued or in flight. */
    private final Set<String> held = new HashSet<>();

    /** The latest replication failure of each bucket, by bucket id. */
    private final Map<String, BucketFailure> problems = new HashMap<>();

    /**
     * The unique ids (nonces) of the sync log entries that were removed while a page of the log is being read. They are
     * left out of that page, so that they are not sent again. Null if no read is in flight.
     */
    private @Nullable Set<String> removed;

    private int window;
    /**
     * The number of link outages at the time when the counts of requests in flight were last reset. Requests sent
     * before the latest outage are presumed lost and no longer count.
     */
    private int outages;

    private int sending;
    private int sendingLarge;
    private boolean lastWasLarge;
    private boolean hasTimer;
    private boolean isBehind;
    private boolean closed;
    private long pausedUntilNanos;
    private long freeAtNanos;

    SyncOutbox(RealmView zones, ZoneRpcClient link, SyncLimits limits) {
        this.zones = zones;
        this.link = link;
        this.limits = limits;
        this.window = Math.min(USUAL_WINDOW, limits.requests());
        this.pausedUntilNanos = zones.nanoTime();
        this.freeAtNanos = zones.nanoTime();
    }

    /**
     * Queues the sync log entries of one object version for sending. Drops them if the outbox is full or paused; they
     * are read from the log again later.
     */
    void add(Bucket bucket, List<SyncLogEntry> marks) {
        List<SyncLogEntry> fresh =
                marks.stream().filter(mark -> !held.contains(mark.nonce())).toList();
        if (!fresh.isEmpty() && held.size() < MAX_MARKS && !isPaused()) {
            fresh.forEach(mark -> held.add(mark.nonce()));
            small.add(new QueuedVersion(bucket, fresh));
            sendSoon();
        }
    }

    /**
     * Reads a page of a bucket's sync log. Omits entries that are removed during the read, so that their data is not
     * sent again.
     */
    CompletableFuture<BucketReplica.IndexSectionPage<SyncLogEntry>> read(Bucket bucket, ScanPosition from) {
        Set<String> gone = new HashSet<>();
        removed = gone;
        return zones.replica(bucket)
                .knownMarks(from)
                .thenApply(Summarized::value)
                .whenComplete((page, error) -> removed = null)
                .thenApply(page -> new BucketReplica.IndexSectionPage<>(
                        page.entries().stream()
                                .filter(mark -> !gone.contains(mark.nonce()))
                                .toList(),
                        page.next()));
    }

    /** Returns whether requests wait because of the limit of the bandwidth. */
    boolean isThrottled() {
        return freeAtNanos - zones.nanoTime() > QUICK.toNanos();
    }

    /**
     * Returns whether the outbox accepts more entries from the stored sync logs. Two thirds of its capacity are
     * reserved for new changes.
     */
    boolean wantsMore() {
        return held.size() < MAX_MARKS / 3 && !isPaused();
    }

    Map<String, BucketFailure> problems() {
        return problems;
    }

    void close() {
        closed = true;
    }

    /**
     * Returns whether sending to the peer zone is paused: after a failure, after close, or while the link is down. A
     * request sent over a dead link would hold up its object versions until it timed out.
     */
    private boolean isPaused() {
        return closed || !link.problem().isEmpty() || zones.nanoTime() - pausedUntilNanos < 0;
    }

    private void sendSoon() {
        if (!hasTimer && !closed && !(small.isEmpty() && large.isEmpty())) {
            hasTimer = true;
            zones.reactor().schedule(BATCH_DELAY, () -> {
                hasTimer = false;
                send(true);
            });
        }
    }

    /**
     * Sends queued versions while the window allows.
     *
     * @param evenFew whether to send small versions without waiting for the batching delay
     */
    private void send(boolean evenFew) {
        if (outages != link.outages()) {
            outages = link.outages();
            sending = 0;
            sendingLarge = 0;
        }
        while (sending < window && !isPaused()) {
            boolean hasSmall = (evenFew || isBehind) && !small.isEmpty();
            if (!large.isEmpty()
                    && sendingLarge < Math.clamp(window - 1, 1, USUAL_WINDOW)
                    && (window > 1 || !hasSmall || !lastWasLarge)) {
                sendingLarge++;
                send(List.of(large.removeFirst()), 1);
            } else if (hasSmall) {
                List<QueuedVersion> batch = new ArrayList<>();
                for (int bytes = 0; bytes < BATCH_BYTES && batch.size() < BATCH_VERSIONS && !small.isEmpty(); ) {
                    batch.add(small.removeFirst());
                    bytes += batch.getLast().bytes();
                }
                send(batch, 0);
            } else {
                break;
            }
        }
        isBehind = (evenFew || isBehind) && !small.isEmpty();
        sendSoon();
    }

    private void send(List<QueuedVersion> batch, int largeOnes) {
        sending++;
        lastWasLarge = largeOnes > 0;
        int era = outages;
        List<QueuedVersion> loaded = new ArrayList<>();
        List<ZoneRpc.OfferedVersion> parcels = new ArrayList<>();
        zones.background()
                .start(
                        "send changes to another zone",
                        () -> AsyncLoop.each(batch, batch.size(), entry -> load(entry, loaded, parcels))
                                .thenCompose(x -> zones.after(reserve(parcels)))
                                .thenCompose(x -> parcels.isEmpty()
                                        ? completedFuture(List.<ZoneRpc.OfferedVersionResult>of())
                                        : offer(parcels))
                                .whenComplete((receipts, error) -> {
                                    boolean counts = era == outages;
                                    sending -= counts ? 1 : 0;
                                    sendingLarge -= counts ? largeOnes : 0;
                                    if (error != null || receipts.size() != loaded.size()) {
                                        pausedUntilNanos =
                                                counts ? zones.nanoTime() + PAUSE.toNanos() : pausedUntilNanos;
                                        String reason = error == null
                                                ? "the answer is incomplete"
                                                : SyncException.reason(error);
                                        loaded.forEach(entry -> fail(entry, reason));
                                    } else {
                                        for (int i = 0; i < loaded.size(); i++) {
                                            handle(loaded.get(i), receipts.get(i));
                                        }
                                    }
                                    send(false);
                                }));
    }

    private CompletableFuture<Void> load(
            QueuedVersion entry, List<QueuedVersion> loaded, List<ZoneRpc.OfferedVersion> parcels) {
        SyncLogEntry mark = entry.marks.getFirst();
        return zones.replica(entry.bucket)
                .ship(mark.key(), mark.id(), entry.next, entry.bytes())
                .thenAccept(shipment -> {
                    if (shipment == null) {
                        finish(entry);
                    } else {
                        loaded.add(entry);
                        parcels.add(new ZoneRpc.OfferedVersion(ZoneRpc.BucketName.of(entry.bucket), shipment));
                    }
                })
                .exceptionally(error -> fail(entry, "cannot read it here: " + SyncException.reason(error)));
    }

    /** Charges a batch against the bandwidth limit, and returns how long it must wait before it is sent. */
    private Duration reserve(List<ZoneRpc.OfferedVersion> parcels) {
        if (limits.bytesPerSecond() <= 0) {
            return Duration.ZERO;
        }
        long bytes = parcels.stream()
                .map(ZoneRpc.OfferedVersion::shipment)
                .mapToLong(s -> ReplicatedVersionState.CODEC.toBytes(s.item()).size()
                        + s.body().size()
                        + s.pieces().stream().mapToLong(Bytes::size).sum())
                .sum();
        long wait = Math.max(0, freeAtNanos - zones.nanoTime());
        freeAtNanos = zones.nanoTime() + wait + bytes * Duration.ofSeconds(1).toNanos() / limits.bytesPerSecond();
        return Duration.ofNanos(wait);
    }

    private CompletableFuture<List<ZoneRpc.OfferedVersionResult>> offer(List<ZoneRpc.OfferedVersion> parcels) {
        long start = zones.nanoTime();
        int era = link.outages();
        return link.call(ZoneRpc.OFFER, parcels).whenComplete((receipts, error) -> {
            int wanted = error != null ? window / 2 : window + growth(zones.nanoTime() - start);
            window = era == link.outages() ? Math.clamp(wanted, 1, limits.requests()) : window;
        });
    }

    /** Returns by how much the window of requests in flight changes after a successful request: -1, 0 or 1. */
    private int growth(long tookNanos) {
        if (tookNanos > (window > USUAL_WINDOW ? 2 * QUICK.toNanos() : SLOW.toNanos())) {
            return -1;
        }
        boolean mayGrow = window < USUAL_WINDOW
                ? tookNanos < SLOW.toNanos() / 2
                : tookNanos < QUICK.toNanos() && sending >= window;
        return mayGrow ? 1 : 0;
    }

    private void handle(QueuedVersion entry, ZoneRpc.OfferedVersionResult receipt) {
        if (!receipt.problem().isEmpty()) {
            fail(entry, "the other zone cannot store it: " + receipt.problem());
        } else if (receipt.next() < 0) {
            finish(entry);
        } else {
            entry.next = receipt.next();
            if (entry.rounds++ % REQUESTS_PER_SLICE == 0) {
                large.addLast(entry);
            } else {
                large.addFirst(entry);
            }
        }
    }

    private void finish(QueuedVersion entry) {
        zones.replica(entry.bucket)
                .unmark(entry.marks)
                .thenAccept(x -> {
                    if (removed != null) {
                        removed.addAll(
                                entry.marks.stream().map(SyncLogEntry::nonce).toList());
                    }
                    release(entry);
                })
                .exceptionally(error -> fail(entry, "cannot remove it from the log: " + SyncException.reason(error)));
    }

    private @Nullable Void fail(QueuedVersion entry, String reason) {
        if (problems.size() >= MAX_MARKS) {
            problems.clear();
        }
        String text = SyncException.reason(
                        new SyncException(entry.marks.getFirst().key().utf8())) + ": " + reason;
        long now = zones.nanoTime();
        BucketFailure last = problems.get(entry.bucket.id());
        problems.put(
                entry.bucket.id(),
                new BucketFailure(text, last == null || last.isOver(now) ? now : last.sinceNanos, now));
        release(entry);
        return null;
    }

    private void release(QueuedVersion entry) {
        entry.marks.forEach(mark -> held.remove(mark.nonce()));
    }
}
