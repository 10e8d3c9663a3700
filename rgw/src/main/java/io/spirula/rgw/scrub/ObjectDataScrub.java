package io.spirula.rgw.scrub;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.scrub.StoredDataReader.Outcome;
import io.spirula.rgw.scrub.StoredDataReader.Range;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data of all object versions, so that the store verifies its checksums, and names the damaged versions. The
 * position of a bucket's scrub is stored, so a restart does not begin it anew.
 */
public final class ObjectDataScrub {
    private static final Duration INTERVAL = Duration.ofDays(7);
    private static final int PAGE = 100;

    /** The ratio of the pauses to the time that the reads take. */
    private static final int REST = 4;

    private static final String KIND = "scrub";
    private static final String POSITION = "position";
    private static final List<TableSection> SECTIONS = List.of(TableSection.CURRENT, TableSection.VERSION);

    /** The point at which a bucket's scrub goes on, and the time from which it may do so. */
    private record Position(Instant due, ScanPosition next) {
        static Position startAt(Instant due) {
            return new Position(due, ScanPosition.start(TableSection.CURRENT));
        }

        static Position parse(String text) {
            String[] words = text.split(" ", -1);
            return new Position(
                    Instant.parse(words[0]),
                    new ScanPosition(TableSection.valueOf(words[1]), Bytes.ofHex(words[2]), Bytes.ofHex(words[3])));
        }

        String text() {
            return due + " " + next.section() + " " + next.row().hex() + " "
                    + next.column().hex();
        }
    }

    private final BucketRegistry buckets;
    private final ObjectStorage storage;
    private final Clock clock;
    private final Reactor reactor;
    private final Function<String, CompletableFuture<?>> report;

    /** Creates the background scrub of a gateway. {@code report} gets one line for each damaged version. */
    public ObjectDataScrub(
            BucketRegistry buckets,
            ObjectStorage storage,
            Clock clock,
            Reactor reactor,
            Function<String, CompletableFuture<?>> report) {
        this.buckets = buckets;
        this.storage = storage;
        this.clock = clock;
        this.reactor = reactor;
        this.report = report;
    }

    /** Scrubs a whole bucket without pauses. {@code report} gets one line for each damaged version. */
    public static CompletableFuture<Void> now(ObjectStorage storage, Bucket bucket, Consumer<String> report) {
        StoredDataReader reader = new StoredDataReader(storage, bucket);
        Table table = storage.store().table(bucket.table());
        Function<Table.Entry, CompletableFuture<?>> scrub =
                entry -> damage(bucket, entry, reader::read).thenAccept(line -> line.ifPresent(report));
        return AsyncLoop.each(
                SECTIONS,
                section -> ScanPosition.start(section).eachPage(table, PAGE, page -> AsyncLoop.each(page, scrub)));
    }

    /** Scrubs the buckets that were created, or last scrubbed, a week ago. Leaves the disk idle most of the time. */
    public CompletableFuture<Void> runIfDue() {
        return buckets.each(bucket -> AsyncLoop.whileTrue(() -> scrubNextPage(bucket)));
    }

    /** Returns false if the bucket's scrub is not due. */
    private CompletableFuture<Boolean> scrubNextPage(Bucket bucket) {
        NamedDocumentStore settings = storage.settings(bucket);
        return settings.find(KIND, POSITION).thenCompose(stored -> {
            Position at = stored == null ? Position.startAt(bucket.created().plus(INTERVAL)) : Position.parse(stored);
            if (ClockGuard.isPending(at.due, INTERVAL, clock.steadyNow())) {
                return completedFuture(false);
            }
            return at.next
                    .scan(storage.store().table(bucket.table()), PAGE)
                    .thenCompose(page -> AsyncLoop.each(page.entries(), entry -> scrub(bucket, entry))
                            .thenApply(x -> after(at, at.next.after(page))))
                    .thenCompose(next -> settings.replace(KIND, POSITION, stored, next.text()));
        });
    }

    private Position after(Position at, @Nullable ScanPosition inSection) {
        if (inSection != null) {
            return new Position(at.due, inSection);
        }
        return at.next.section() == TableSection.CURRENT
                ? new Position(at.due, ScanPosition.start(TableSection.VERSION))
                : Position.startAt(clock.steadyNow().plus(INTERVAL));
    }

    private CompletableFuture<?> scrub(Bucket bucket, Table.Entry entry) {
        StoredDataReader reader = new StoredDataReader(storage, bucket);
        Function<Range, CompletableFuture<Outcome>> paced = range -> {
            long start = reactor.clock().nanoTime();
            return reader.read(range)
                    .thenCompose(outcome -> AsyncLoop.pause(
                                    reactor,
                                    Duration.ofNanos(REST * (reactor.clock().nanoTime() - start)))
                            .thenApply(x -> outcome));
        };
        return damage(bucket, entry, paced)
                .thenCompose(line ->
                        line.isEmpty() ? CompletableFuture.allOf() : CompletableFuture.allOf(report.apply(line.get())));
    }

    /** Reads all data of the version in an index entry, and describes the first damage. */
    private static CompletableFuture<Optional<String>> damage(
            Bucket bucket, Table.Entry entry, Function<Range, CompletableFuture<Outcome>> read) {
        Range first = Range.first(entry.row(), ObjectVersion.CODEC.fromBytes(entry.value()));
        return AsyncLoop.<Range, String>iterate(
                        first,
                        range -> read.apply(range)
                                .thenApply(outcome -> outcome.more()
                                        ? LoopStep.next(range.next())
                                        : LoopStep.last(outcome.problem())))
                .thenApply(problem -> problem.isEmpty()
                        ? Optional.empty()
                        : Optional.of("bucket " + bucket.qualifiedName() + ": the data of '"
                                + entry.row().utf8() + "' (version " + first.id() + ") cannot be read: " + problem));
    }
}
