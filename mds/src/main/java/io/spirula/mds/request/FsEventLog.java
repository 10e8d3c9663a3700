package io.spirula.mds.request;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.mds.hook.FsEvent;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.OmapTableReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The event log of a file system: an ordered record of the changes below directories with the xattr
 * {@code ceph.dir.events}. An event is journaled atomically with its change. The newest million events are kept.
 */
public final class FsEventLog {
    private static final Bytes KEY = Bytes.of("last_event");
    private static final int PER_TABLE = 4096;
    private static final int TABLES = 256;
    private static final int READ_BATCH = 64;
    private static final int PAGE_BYTES = 1 << 20;

    private final Journal journal;
    private final OmapTableReader tables;
    private final ClusterLog log;
    private final LogRateLimiter logLimit;
    private long last;

    public FsEventLog(Journal journal, OmapTableReader tables, ClusterLog log, LogRateLimiter logLimit) {
        this.journal = journal;
        this.tables = tables;
        this.log = log;
        this.logLimit = logLimit;
    }

    public void load(Map<Bytes, Bytes> globals) {
        last = OmapTable.number(globals.getOrDefault(KEY, OmapTable.key(0)));
    }

    FsEvent append(FsEvent change) {
        FsEvent event = change.withSeq(++last);
        journal.put(
                new OmapTable(OmapTable.Kind.EVENTS, last / PER_TABLE),
                OmapTable.key(last),
                FsEvent.CODEC.toBytes(event));
        journal.put(OmapTable.GLOBALS, KEY, OmapTable.key(last));
        if (last % PER_TABLE == 0 && last / PER_TABLE >= TABLES) {
            journal.drop(new OmapTable(OmapTable.Kind.EVENTS, last / PER_TABLE - TABLES));
        }
        return event;
    }

    /**
     * Reads one page of the event log, starting after the sequence number {@code after}. {@code then} gets only durable
     * events, and an empty list at the end of the log.
     */
    public void read(long after, Consumer<List<FsEvent>> then) {
        long end = last;
        long first = Math.max(Math.min(after, end) + 1, (end / PER_TABLE - TABLES + 1) * PER_TABLE);
        long lastOfPage = Math.min(end, (first / PER_TABLE + 1) * PER_TABLE - 1);
        journal.sync(() -> read(first, lastOfPage, new ArrayList<>(), PAGE_BYTES, then));
    }

    /**
     * Appends the events from {@code first} to {@code end} to a page until its byte budget is used up. Reads them in
     * small batches, because their paths may be long.
     */
    private void read(long first, long end, List<FsEvent> page, long budgetBytes, Consumer<List<FsEvent>> then) {
        if (first > end || budgetBytes <= 0) {
            then.accept(page);
            return;
        }
        List<Bytes> keys = LongStream.rangeClosed(first, end)
                .limit(READ_BATCH)
                .mapToObj(OmapTable::key)
                .toList();
        tables.read(new OmapTable(OmapTable.Kind.EVENTS, first / PER_TABLE), keys, records -> {
            new TreeMap<>(records).forEach((key, record) -> {
                try {
                    page.add(FsEvent.CODEC.fromBytes(record));
                } catch (MalformedInput e) {
                    logLimit.log("", log::error, () -> "event " + OmapTable.number(key) + " is damaged");
                }
            });
            long bytes = records.values().stream().mapToLong(Bytes::size).sum();
            read(first + keys.size(), end, page, budgetBytes - bytes, then);
        });
    }
}
