package io.spirula.rgw.usage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The usage log. Each user has a row with a cell for each hour and bucket. A gateway counts in memory and adds its
 * counts to the cells when {@link #flush} is called. If the store fails meanwhile, this may count them twice.
 */
public final class UsageLog {
    private static final String ROW = "usage.";
    private static final int HOUR_SECONDS = 3600;
    private static final int PAGE = 1000;
    /**
     * The maximum number of (user, bucket, hour) entries buffered in memory. While the store fails, traffic for further
     * ones is not counted.
     */
    private static final int MAX_WAITING = 100_000;

    private final Table table;
    private final Clock clock;
    /** The counts that are not flushed yet, by user, then by column (hour and bucket), then by category. */
    private Map<String, Map<Bytes, SortedMap<String, UsageCounts>>> waiting = new HashMap<>();

    private int size;

    public UsageLog(Table table, Clock clock) {
        this.table = table;
        this.clock = clock;
    }

    /** Counts traffic of a user's bucket. */
    public void add(String user, String bucket, String category, UsageCounts traffic) {
        long hour = clock.now().getEpochSecond() / HOUR_SECONDS * HOUR_SECONDS;
        add(user, Bytes.of(String.format(Locale.ROOT, "%011d/", hour) + bucket), category, traffic);
    }

    private void add(String user, Bytes column, String category, UsageCounts traffic) {
        Map<Bytes, SortedMap<String, UsageCounts>> cells = waiting.computeIfAbsent(user, x -> new HashMap<>());
        SortedMap<String, UsageCounts> categories = cells.get(column);
        if (categories == null) {
            if (size == MAX_WAITING) {
                return;
            }
            size++;
            categories = new TreeMap<>();
            cells.put(column, categories);
        }
        categories.merge(category, traffic, UsageCounts::plus);
    }

    /** Adds the counts since the last flush to the log. Keeps those of users whose rows cannot be written. */
    public CompletableFuture<Void> flush() {
        Map<String, Map<Bytes, SortedMap<String, UsageCounts>>> all = waiting;
        waiting = new HashMap<>();
        size = 0;
        return AsyncLoop.each(
                        List.copyOf(all.keySet()),
                        user -> write(user, all.getOrDefault(user, Map.of())).thenAccept(x -> all.remove(user)))
                .whenComplete((x, error) -> all.forEach((user, cells) -> cells.forEach((column, categories) ->
                        categories.forEach((category, traffic) -> add(user, column, category, traffic)))));
    }

    private CompletableFuture<Void> write(String user, Map<Bytes, SortedMap<String, UsageCounts>> counted) {
        Bytes row = Bytes.of(ROW + user);
        List<CellAddress> cells = new ArrayList<>();
        counted.keySet().forEach(column -> cells.add(new CellAddress(TableSection.LOG, column)));
        return AsyncLoop.whileTrue(() -> table.read(row, cells).thenCompose(found -> {
            RowCompareAndSet change = new RowCompareAndSet(row);
            for (CellAddress cell : cells) {
                Bytes stored = found.get(cell);
                SortedMap<String, UsageCounts> sum = stored == null ? new TreeMap<>() : decode(stored);
                counted.getOrDefault(cell.column(), new TreeMap<>())
                        .forEach((category, traffic) -> sum.merge(category, traffic, UsageCounts::plus));
                change.replace(cell, stored, encode(sum));
            }
            return table.commit(change).thenApply(held -> !held);
        }));
    }

    /** Passes the selected entries to {@code reader}, in the order of users, hours and buckets. */
    public CompletableFuture<Void> read(UsageFilter filter, Consumer<UsageEntry> reader) {
        return visit(filter, (place, entry) -> {
            reader.accept(entry);
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Removes the selected entries. */
    public CompletableFuture<Void> trim(UsageFilter filter) {
        return visit(
                filter,
                (place, entry) -> table.commit(
                        new RowCompareAndSet(place.row()).remove(new CellAddress(TableSection.LOG, place.column()))));
    }

    private CompletableFuture<Void> visit(
            UsageFilter filter, BiFunction<Table.Entry, UsageEntry, CompletableFuture<?>> visitor) {
        Bytes prefix = Bytes.of(ROW + filter.user());
        Function<Table.Entry, CompletableFuture<?>> ifSelected = place -> {
            UsageEntry entry = entry(place);
            return filter.selects(entry) ? visitor.apply(place, entry) : CompletableFuture.allOf();
        };
        Predicate<Table.Entry> hasPrefix = place -> place.row().startsWith(prefix);
        return new ScanPosition(TableSection.LOG, prefix, Bytes.EMPTY)
                .eachPageWhile(table, PAGE, hasPrefix, places -> AsyncLoop.each(places, ifSelected));
    }

    private static UsageEntry entry(Table.Entry place) {
        String column = place.column().utf8();
        int slash = column.indexOf('/');
        return new UsageEntry(
                place.row().utf8().substring(ROW.length()),
                column.substring(slash + 1),
                Instant.ofEpochSecond(Long.parseLong(column.substring(0, slash))),
                decode(place.value()));
    }

    private static Bytes encode(SortedMap<String, UsageCounts> categories) {
        return new Encoder()
                .map(categories, (name, out) -> out.string(name), (traffic, out) -> out.put(UsageCounts.CODEC, traffic))
                .toBytes();
    }

    private static SortedMap<String, UsageCounts> decode(Bytes value) {
        return new TreeMap<>(new Decoder(value).map(Decoder::string, in -> in.get(UsageCounts.CODEC)));
    }
}
