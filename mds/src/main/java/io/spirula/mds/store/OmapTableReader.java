package io.spirula.mds.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads omap tables from the metadata pool, and applies the journal's changes that are not checkpointed yet. A read
 * returns the state at its start, or a newer one of each key. Callbacks run in a later task.
 */
public record OmapTableReader(MetadataPoolIo pool, Journal journal) {
    private static final int PAGE = 1024;

    /**
     * Lists the ids of the omap tables of a kind that have a RADOS object. Tables that exist only in the journal are
     * left out.
     */
    public void ids(OmapTable.Kind kind, Consumer<NavigableSet<Long>> then) {
        pool.numbers(kind.prefix(), then);
    }

    public void readAll(OmapTable table, Consumer<NavigableMap<Bytes, Bytes>> then) {
        // The changes are copied now, because a checkpoint may drop them after the object has been read.
        List<JournalSegment.TableChanges> newer =
                changes(table).map(JournalSegment.TableChanges::copy).toList();
        NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
        readPages(table, entries, () -> {
            newer.forEach(changes -> changes.applyTo(entries));
            then.accept(entries);
        });
    }

    private void readPages(OmapTable table, NavigableMap<Bytes, Bytes> entries, Runnable then) {
        Bytes after = entries.isEmpty() ? Bytes.EMPTY : entries.lastKey();
        readPage(table, after, entries, () -> readPages(table, entries, then), then);
    }

    /**
     * Reads one page of an omap table, after the key {@code after}, into {@code entries}. Then runs {@code more} if
     * further pages follow, and otherwise {@code last}.
     */
    private void readPage(OmapTable table, Bytes after, Map<Bytes, Bytes> entries, Runnable more, Runnable last) {
        pool.read(table.objectName(), RadosOpFactory.page(after, PAGE), output -> {
            Decoder in = new Decoder(output);
            if (in.hasRemaining()) {
                entries.putAll(in.map(Decoder::name, Decoder::name));
            }
            (in.hasRemaining() && in.bool() ? more : last).run();
        });
    }

    /**
     * Iterates page by page over the keys of an omap table that may not fit into memory. A key may be passed twice, and
     * a removed key may still be passed.
     *
     * @param page gets some keys, and a task that continues with the next ones
     */
    public void visitKeys(OmapTable table, BiConsumer<List<Bytes>, Runnable> page, Runnable then) {
        List<Bytes> newer = changes(table)
                .flatMap(changes -> changes.values.entrySet().stream())
                .filter(change -> change.getValue() != null)
                .map(Map.Entry::getKey)
                .toList();
        visitKeys(table, Bytes.EMPTY, page, () -> page.accept(newer, then));
    }

    private void visitKeys(OmapTable table, Bytes after, BiConsumer<List<Bytes>, Runnable> page, Runnable then) {
        NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
        Runnable next = () -> visitKeys(table, entries.lastKey(), page, then);
        readPage(
                table,
                after,
                entries,
                () -> page.accept(List.copyOf(entries.keySet()), next),
                () -> page.accept(List.copyOf(entries.keySet()), then));
    }

    /** Reads the values of some keys. Missing keys are left out. */
    public void read(OmapTable table, List<Bytes> keys, Consumer<Map<Bytes, Bytes>> then) {
        JournalSegment.TableChanges newer = new JournalSegment.TableChanges();
        changes(table)
                .forEach(changes -> keys.stream()
                        .filter(key -> changes.dropped || changes.values.containsKey(key))
                        .forEach(key -> newer.values.put(key, changes.values.get(key))));
        pool.read(table.objectName(), RadosOpFactory.values(keys), output -> {
            Map<Bytes, Bytes> entries =
                    output.isEmpty() ? new LinkedHashMap<>() : new Decoder(output).map(Decoder::name, Decoder::name);
            newer.applyTo(entries);
            then.accept(entries);
        });
    }

    /** Returns whether the journal has a change of an omap key that has not been checkpointed yet. */
    public boolean isInJournal(OmapTable table, Bytes key) {
        return changes(table).anyMatch(changes -> changes.values.containsKey(key));
    }

    private Stream<JournalSegment.TableChanges> changes(OmapTable table) {
        return journal.segments.stream()
                .map(segment -> segment.tables.get(table))
                .filter(Objects::nonNull);
    }
}
