package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Futures;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import io.spirula.rgw.store.rados.summary.SummaryHeader.Coverage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One change of a summary: it reads the header, then some shards, and then publishes them by a compare-and-set. */
final class SummaryRefresh {
    private static final int PARALLEL_READS = 16;
    private static final int MAX_ATTEMPTS = 30;
    private static final RetryBackoff RETRY = new RetryBackoff(Duration.ofMillis(5), Duration.ofMillis(250), 1.5);

    /** The age at which an announcement counts as abandoned. It far exceeds a commit's deadline and clock skew. */
    private static final Duration ANNOUNCEMENT_LIFE = Duration.ofHours(1);

    /**
     * The result of a refresh.
     *
     * @param rejected the rows whose shards must be read again
     * @param remainders the first rows of the ranges that have been cut off, and that nobody has read yet
     * @param isSweeping whether a sweep has further shards to read
     * @param damage the failure of a shard that was left out; null if all could be read
     */
    record Outcome(
            Set<Bytes> rejected, List<Bytes> remainders, boolean isSweeping, StoreException.@Nullable Damaged damage) {}

    private final SummaryContext context;
    private final ShardDirectory directory;
    private final Set<Bytes> rows;
    private final List<Bytes> obsolete;
    private final Map<Bytes, ShardSummary> observed = new TreeMap<>();
    private final List<ShardSummary> walked = new ArrayList<>();
    private List<Map.Entry<Bytes, Bytes>> expiredWriters = List.of();
    private StoreException.@Nullable Damaged damage;
    private int steps;
    private long missingSinceMs = Long.MAX_VALUE;

    /**
     * Prepares the refresh of the shards of some rows.
     *
     * @param obsolete the registrations and announcements to remove, unless a row is rejected
     */
    SummaryRefresh(SummaryContext context, Collection<Bytes> rows, Collection<Bytes> obsolete) {
        this.context = context;
        this.rows = new TreeSet<>(rows);
        this.obsolete = new ArrayList<>(obsolete);
        directory = context.directory();
    }

    /** Also refreshes up to so many shards at the {@link SweepCursor}, and those with abandoned announcements. */
    SummaryRefresh walking(int shards) {
        steps = shards;
        return this;
    }

    /** Also starts a sweep, because unknown shards have changed since a time. */
    SummaryRefresh startingSweep(Instant since) {
        missingSinceMs = Math.min(missingSinceMs, since.toEpochMilli());
        return this;
    }

    CompletableFuture<Outcome> run() {
        return repeat(() -> directory
                .read(SummaryKeys.after(SummaryKeys.ANNOUNCEMENTS, Bytes.EMPTY, Math.max(1, steps)))
                .thenCompose(before -> {
                    SummaryHeader header = before.header;
                    if (!before.isSharded()) {
                        return write(
                                ShardWrite.of(before.state()).remove(obsolete),
                                new Outcome(Set.of(), List.of(), false, null));
                    }
                    if (header == null) {
                        return startAnew(before.state(), before.storedHeader).thenApply(held -> AttemptOutcome.again());
                    }
                    adoptAbandoned(before);
                    return AsyncLoop.each(rows, PARALLEL_READS, this::observe)
                            .thenCompose(x -> walk(header.cursor()))
                            .thenCompose(x -> repeat(() -> publish(header)))
                            .thenApply(AttemptOutcome::done);
                }));
    }

    private CompletableFuture<Outcome> repeat(Supplier<CompletableFuture<AttemptOutcome<Outcome>>> attempt) {
        return AsyncLoop.retry(number -> {
            if (number == MAX_ATTEMPTS) {
                throw new StoreException("the summary of table '" + context.table() + "' keeps changing");
            }
            return number == 0
                    ? attempt.get()
                    : AsyncLoop.pause(context.reactor(), RETRY.jittered(number, context.random()))
                            .thenCompose(x -> attempt.get());
        });
    }

    private CompletableFuture<AttemptOutcome<Outcome>> write(ShardWrite write, Outcome outcome) {
        return directory
                .objects()
                .write(directory.first(), write)
                .thenApply(held -> AttemptOutcome.doneIf(held, outcome));
    }

    private CompletableFuture<Boolean> startAnew(ShardState state, Bytes storedHeader) {
        ShardWrite write = SummaryKeys.removeSummary(ShardWrite.of(state))
                .expect(SummaryKeys.HEADER, storedHeader)
                .put(
                        SummaryKeys.HEADER,
                        SummaryHeader.initial(context.random().nextLong()).encode())
                .put(ShardSummary.ofWholeTable(directory.first()).pairs());
        return directory.objects().write(directory.first(), write);
    }

    private void adoptAbandoned(SummarySnapshot before) {
        expiredWriters = before.expiredWriters(context.now());
        if (steps > 0) {
            SummarySnapshot.expired(before.page(0), ANNOUNCEMENT_LIFE, context.now())
                    .forEach(pair -> {
                        rows.add(SummaryKeys.announcedRow(pair.getKey()));
                        obsolete.add(pair.getKey());
                    });
        }
    }

    private CompletableFuture<Void> observe(Bytes row) {
        return unlessDamaged(row)
                .thenAccept(found -> found.ifPresentOrElse(shard -> observed.put(row, shard), () -> {
                    startingSweep(context.now()); // The sweep waits at the damaged shard until that is repaired.
                    obsolete.removeIf(key -> key.startsWith(SummaryKeys.ANNOUNCEMENTS)
                            && SummaryKeys.announcedRow(key).equals(row));
                }));
    }

    private CompletableFuture<Optional<ShardSummary>> unlessDamaged(Bytes row) {
        return context.observer().apply(row).thenApply(Optional::of).exceptionallyCompose(error -> {
            if (Futures.cause(error) instanceof StoreException.Damaged found) {
                damage = found;
                return CompletableFuture.completedFuture(Optional.empty());
            }
            return CompletableFuture.failedFuture(error);
        });
    }

    private CompletableFuture<Void> walk(SweepCursor cursor) {
        SweepCursor.Position end = cursor.at().oneLapLater();
        return AsyncLoop.follow(
                cursor.at(),
                at -> walked.size() == steps || !at.isBefore(end)
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : unlessDamaged(at.row()).thenApply(found -> {
                            found.ifPresent(walked::add);
                            return found.map(at::behind);
                        }));
    }

    /** Makes one attempt to publish the shards, which were read after the header {@code seen}. */
    private CompletableFuture<AttemptOutcome<Outcome>> publish(SummaryHeader seen) {
        List<ShardSummary> shards =
                Stream.concat(observed.values().stream(), walked.stream()).toList();
        Set<Bytes> keys = new TreeSet<>(List.of(SummaryKeys.HEADER));
        shards.forEach(shard -> keys.add(shard.key()));
        expiredWriters.forEach(writer -> keys.add(writer.getKey()));
        return directory.objects().read(directory.first(), keys).thenCompose(found -> {
            Bytes stored = found.get(SummaryKeys.HEADER);
            SummaryHeader header = SummaryHeader.decode(stored);
            if (header == null || header.epoch() != seen.epoch()) {
                return CompletableFuture.completedFuture(
                        AttemptOutcome.done(new Outcome(rows, List.of(), true, damage)));
            }
            SummaryEdit edit = new SummaryEdit(directory, header);
            return FutureFailures.attempt(() -> edit.load(shards, found))
                    .thenCompose(x -> commit(edit, seen, header, found))
                    .exceptionallyCompose(FutureFailures.on(
                            MalformedInput.class,
                            () -> startAnew(found.state(), stored).thenApply(held -> {
                                if (held) {
                                    context.background()
                                            .failed(
                                                    "use the summary of table " + context.table(),
                                                    "it is damaged, and will be built again");
                                }
                                return AttemptOutcome.again();
                            })));
        });
    }

    private CompletableFuture<AttemptOutcome<Outcome>> commit(
            SummaryEdit edit, SummaryHeader seen, SummaryHeader header, ShardOmapStore.ReadResult found) {
        Set<Bytes> rejected = new TreeSet<>();
        observed.forEach((row, shard) -> {
            if (!edit.apply(shard, seen.sequence())) {
                rejected.add(row);
            }
        });
        SweepCursor cursor = header.cursor();
        // Reads from before a new goal do not count towards it.
        for (ShardSummary shard : cursor.equals(seen.cursor()) ? walked : List.<ShardSummary>of()) {
            if (!edit.apply(shard, seen.sequence())) {
                break;
            }
            cursor = cursor.behind(shard);
        }
        ShardWrite write = new ShardWrite().expect(SummaryKeys.HEADER, found.get(SummaryKeys.HEADER));
        write.remove(rejected.isEmpty() ? obsolete : List.of());
        long sinceMs = Math.min(missingSinceMs, removeExpiredWriters(found, write));
        Coverage coverage = header.coverage();
        if (coverage == Coverage.BUILDING && !cursor.isSweeping()) {
            coverage = Coverage.COMPLETE;
            write.removeRange(OmapKeys.SHARDS, OmapKeys.END_OF_SHARDS);
        } else if (coverage == Coverage.PARTIAL) {
            coverage = Coverage.BUILDING;
            sinceMs = 0;
        }
        cursor = sinceMs == Long.MAX_VALUE ? cursor : cursor.withNewGoal(sinceMs);
        List<Bytes> remainders = edit.added().stream()
                .filter(record -> !record.isObserved())
                .map(record -> record.shard().row())
                .toList();
        edit.addTo(write, coverage, cursor);
        return write(write, new Outcome(rejected, remainders, cursor.isSweeping(), damage));
    }

    /** Returns the time of the oldest removed registration in milliseconds, or the largest number if there is none. */
    private long removeExpiredWriters(ShardOmapStore.ReadResult found, ShardWrite write) {
        List<Map.Entry<Bytes, Bytes>> abandoned = expiredWriters.stream()
                .filter(writer ->
                        found.get(writer.getKey()).equals(writer.getValue()) && !obsolete.contains(writer.getKey()))
                .toList();
        write.remove(abandoned.stream().map(Map.Entry::getKey).toList());
        return abandoned.stream().mapToLong(SummarySnapshot::timeMs).min().orElse(Long.MAX_VALUE);
    }
}
