package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A working copy of some records of a summary, in which newly read shards replace the records of their ranges. */
final class SummaryEdit {
    private static final int PAGE = 64;

    private final ShardDirectory directory;
    private final SummaryHeader header;

    /** The stored records and the edited ones, each by the end of its range. */
    private final NavigableMap<Bytes, ShardSummary> stored = new TreeMap<>();

    private final NavigableMap<Bytes, ShardSummary> edited = new TreeMap<>();

    SummaryEdit(ShardDirectory directory, SummaryHeader header) {
        this.directory = directory;
        this.header = header;
    }

    /**
     * Loads all records that overlap some shards. Fails with {@link MalformedInput} if the records have a gap, which
     * means that the summary is damaged or has changed since its header was read.
     *
     * @param found the values of the shards' own keys
     */
    CompletableFuture<Void> load(List<ShardSummary> shards, ShardOmapStore.ReadResult found) {
        shards.stream()
                .map(shard -> found.get(shard.key()))
                .filter(value -> !value.isEmpty())
                .forEach(this::add);
        return AsyncLoop.each(
                        shards,
                        shard -> AsyncLoop.follow(
                                shard.start(),
                                at -> endOfRecordAt(at)
                                        .thenApply(end ->
                                                end.compareTo(shard.end()) < 0 ? Optional.of(end) : Optional.empty())))
                .thenRun(() -> edited.putAll(stored));
    }

    private void add(Bytes value) {
        ShardSummary record = ShardSummary.decode(value);
        stored.put(record.end(), record);
    }

    private CompletableFuture<Bytes> endOfRecordAt(Bytes bound) {
        return loadedEnd(bound)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> directory
                        .objects()
                        .list(directory.first(), List.of(SummaryKeys.after(SummaryKeys.RECORDS, bound, PAGE)))
                        .thenApply(pages -> {
                            pages.getFirst().pairs().forEach(pair -> add(pair.getValue()));
                            return loadedEnd(bound).orElseThrow(() -> new MalformedInput("a record is missing"));
                        }));
    }

    private Optional<Bytes> loadedEnd(Bytes bound) {
        return Optional.ofNullable(stored.higherEntry(bound))
                .filter(entry -> entry.getValue().start().compareTo(bound) <= 0)
                .map(Map.Entry::getKey);
    }

    /**
     * Makes the records of a shard's range at least as new as a read of that shard.
     *
     * @param seen the sequence number that the summary had before that read
     * @return false if the shard must be read again, because a record of another range may be newer
     */
    boolean apply(ShardSummary shard, long seen) {
        List<ShardSummary> old = edited.tailMap(shard.start(), false).values().stream()
                .takeWhile(record -> record.start().compareTo(shard.end()) < 0)
                .toList();
        if (old.isEmpty()) { // The records were loaded from different states, so the write will fail.
            return false;
        }
        ShardSummary first = old.getFirst();
        if (old.stream().anyMatch(record -> record.sequence() > seen)) {
            if (!first.isObserved()
                    || !first.shard().equals(shard.shard())
                    || !first.end().equals(shard.end())) {
                return false;
            }
            if (first.version() >= shard.version()) {
                return true;
            }
        }
        old.forEach(record -> edited.remove(record.end()));
        // Even equal values are stored, so that their version keeps an older read from replacing them.
        put(shard.publishedWith(header.sequence() + 1));
        if (!first.start().equals(shard.start())) {
            put(first.before(shard.shard()));
        }
        ShardRef next = shard.next();
        if (next != null && !old.getLast().end().equals(shard.end())) {
            put(old.getLast().from(next));
        }
        return true;
    }

    private void put(ShardSummary record) {
        edited.put(record.end(), record);
    }

    /** Returns the records that this edit adds or changes. */
    List<ShardSummary> added() {
        return without(edited, stored);
    }

    private static List<ShardSummary> without(Map<Bytes, ShardSummary> records, Map<Bytes, ShardSummary> others) {
        return records.values().stream()
                .filter(record -> !record.equals(others.get(record.end())))
                .toList();
    }

    /** Adds the changed records and the next header to a write. */
    void addTo(ShardWrite write, SummaryHeader.Coverage coverage, SweepCursor cursor) {
        Map<String, Long> counters = new TreeMap<>(header.counters());
        Map<Bytes, Bytes> obsolete = new TreeMap<>();
        for (ShardSummary record : without(stored, edited)) {
            record.counters().forEach((name, amount) -> counters.merge(name, -amount, Long::sum));
            obsolete.putAll(record.pairs());
        }
        for (ShardSummary record : added()) {
            record.counters().forEach((name, amount) -> counters.merge(name, amount, Long::sum));
            record.pairs().forEach((key, value) -> {
                if (!Objects.equals(value, obsolete.remove(key))) {
                    write.put(key, value);
                }
            });
        }
        long shards = header.shards() + edited.size() - stored.size();
        SummaryHeader next =
                new SummaryHeader(header.epoch(), header.sequence() + 1, shards, counters, coverage, cursor);
        write.remove(obsolete.keySet()).put(SummaryKeys.HEADER, next.encode());
    }
}
