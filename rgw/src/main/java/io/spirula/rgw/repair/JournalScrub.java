package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.env.ClockGuard;
import io.spirula.common.env.Futures;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.journal.DamagedJournalException;
import io.spirula.rgw.journal.JournalCompaction;
import io.spirula.rgw.journal.JournalStatus;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketJournal;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.JournalComparison;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each bucket its first checkpoint, and compares its journal with its index about once a day. A damaged journal
 * is written again, and an index that differs from an intact one is reported.
 */
public final class JournalScrub {
    private static final Logger LOG = LoggerFactory.getLogger(JournalScrub.class);
    private static final Duration PERIOD = Duration.ofDays(1);

    /**
     * The time after which a bucket without a journal, or one that another gateway is scrubbing, is looked at again.
     */
    private static final Duration RECHECK = Duration.ofHours(1);

    /** The least ratio of the pause after a scrub to its duration, which bounds the load of a large bucket. */
    private static final int IDLE_FACTOR = 20;

    /** The time within which deleted names and small objects leave the journal. */
    private static final Duration ERASE_WITHIN = Duration.ofDays(6);

    private static final int KNOWN_BUCKETS = 100_000;

    /** The findings of a scrub. */
    public enum Outcome {
        INTACT,
        /** The journal was damaged, and has been written again from the index. */
        REWRITTEN,
        /** The index has lost entries, or one of the two is an older copy. */
        DIFFERS
    }

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final IdGenerator ids;

    /** The time of the next look at each bucket, by its id. */
    private final Map<String, Instant> next = new LruMap<>(KNOWN_BUCKETS);

    public JournalScrub(GatewayMetadata metadata, ObjectStorage storage, IdGenerator ids) {
        this.metadata = metadata;
        this.storage = storage;
        this.ids = ids;
    }

    /** Does the due work of this gateway's share of the buckets. */
    public CompletableFuture<Void> run() {
        return metadata.division()
                .each(
                        Role.COMMON,
                        bucket -> storage.pools().isHandingOff()
                                        || ClockGuard.isPending(
                                                next.getOrDefault(bucket.id(), Instant.EPOCH), PERIOD, ids.steadyNow())
                                ? CompletableFuture.allOf()
                                : runIfDue(bucket));
    }

    private CompletableFuture<?> runIfDue(Bucket bucket) {
        BucketJournal journal = storage.journal(bucket.id());
        Instant start = ids.steadyNow();
        Function<JournalStatus, Optional<JournalStatus>> claim = status -> {
            Instant due = status.scrubbed().plus(PERIOD);
            next.put(bucket.id(), Collections.min(List.of(due, start.plus(PERIOD))));
            return Optional.of(status.scrubbedAt(start))
                    .filter(claimed ->
                            status.isComplete() && !ClockGuard.isPending(due, PERIOD.multipliedBy(IDLE_FACTOR), start));
        };
        return journal.completeIfNeeded()
                .thenRun(() -> next.put(bucket.id(), start.plus(RECHECK)))
                .thenCompose(x -> journal.current())
                .thenCompose(current -> current.updateStatus(claim)
                        .thenCompose(isClaimed -> !isClaimed
                                ? completedFuture(false)
                                : now(bucket)
                                        .thenCompose(outcome -> current.updateStatus(status -> Optional.of(
                                                status.scrubbedAt(start.plus(Duration.between(start, ids.steadyNow())
                                                        .multipliedBy(IDLE_FACTOR))))))));
    }

    /** Scrubs the journal of one bucket now. */
    public CompletableFuture<Outcome> now(Bucket bucket) {
        BucketJournal journal = storage.journal(bucket.id());
        Instant start = ids.steadyNow();
        return storage.store().repair().isEmpty()
                ? completedFuture(Outcome.INTACT)
                : journal.read(StoreRepair.RowRange.ALL)
                        .thenCompose(reader -> reader.isDivided() ? journal.rewrite() : CompletableFuture.allOf())
                        .thenCompose(x -> JournalComparison.run(
                                journal, StoreRepair.RowRange.ALL, difference -> CompletableFuture.allOf()))
                        .thenCompose(differs -> differs
                                ? journal.reportLostEntries(true).thenApply(x -> Outcome.DIFFERS)
                                : journal.completeIfNeeded()
                                        .thenCompose(x -> trim(journal, start))
                                        .exceptionallyCompose(FutureFailures.ignoring(StoreException.Full.class))
                                        .thenApply(x -> Outcome.INTACT))
                        .exceptionallyCompose(error -> Futures.cause(error) instanceof DamagedJournalException damage
                                ? journal.rewrite().thenApply(x -> {
                                    LOG.warn(
                                            "bucket {}: {}; it has been written again",
                                            bucket.name(),
                                            damage.getMessage());
                                    return Outcome.REWRITTEN;
                                })
                                : failedFuture(error));
    }

    private static CompletableFuture<Void> trim(BucketJournal journal, Instant compared) {
        return journal.current()
                .thenCompose(current -> current.updateStatus(
                                status -> Optional.of(status.covering(compared.minus(JournalStatus.TAKEOVER))))
                        .thenCompose(x -> new JournalCompaction(current).trim(compared.minus(ERASE_WITHIN)))
                        .thenCompose(x -> new JournalCompaction(current).removeLooseRuns(false)));
    }
}
