package io.spirula.mon.log;

import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.store.LruMap;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The newest entries of the cluster log, for {@code ceph log last}. The audit channel and the debug entries have limits
 * of their own, so that scrubs, new maps and programs that poll the monitors push out neither warnings nor the records
 * of changes. Ceph: LogSummary, which has a tail for each channel.
 */
final class LogTail {
    /** The number of entries kept of the cluster's channels. Ceph: mon_log_max. */
    static final int MAX_ENTRIES = 10_000;

    private static final int CHARACTERS_PER_ENTRY = 400;
    private static final int RECENT_SOURCES = 256;

    private final TreeMap<Long, LogEntry> byArrival = new TreeMap<>();
    private final Part cluster = new Part(MAX_ENTRIES);
    private final Part clusterDebug = new Part(MAX_ENTRIES / 10);
    private final Part audit = new Part(MAX_ENTRIES);
    private final Part auditedReads = new Part(MAX_ENTRIES / 10);
    private final Map<Source, Source> sources = new LruMap<>(RECENT_SOURCES);
    private long arrivals;

    /** The fields that the entries of one sender have in common. Their copies would be half of the tail's memory. */
    private record Source(EntityName name, EntityId rank, EntityAddrs addrs, String channel) {}

    /** The entries that share a limit. */
    private static final class Part {
        final ArrayDeque<Long> arrivals = new ArrayDeque<>();
        final int maxEntries;
        long characters;

        Part(int maxEntries) {
            this.maxEntries = maxEntries;
        }

        boolean isOverLimit() {
            return arrivals.size() > maxEntries || characters > (long) maxEntries * CHARACTERS_PER_ENTRY;
        }
    }

    /** Appends an entry, and passes those that it pushes out to {@code dropped}. */
    void append(LogEntry entry, Consumer<LogEntry> dropped) {
        Part part = partOf(entry);
        byArrival.put(++arrivals, withSharedSource(entry));
        part.arrivals.addLast(arrivals);
        part.characters += entry.text().length();
        while (part.isOverLimit()) {
            LogEntry oldest = Objects.requireNonNull(byArrival.remove(part.arrivals.removeFirst()));
            part.characters -= oldest.text().length();
            dropped.accept(oldest);
        }
    }

    private LogEntry withSharedSource(LogEntry e) {
        Source source = sources.computeIfAbsent(new Source(e.name(), e.rank(), e.addrs(), e.channel()), first -> first);
        return new LogEntry(
                source.name, source.rank, source.addrs, e.stamp(), e.sequence(), e.level(), e.text(), source.channel);
    }

    private Part partOf(LogEntry entry) {
        boolean isDebug = entry.level() == LogEntry.Level.DEBUG;
        if (entry.channel().equals(LogEntry.AUDIT)) {
            return isDebug ? auditedReads : audit;
        }
        return isDebug ? clusterDebug : cluster;
    }

    Stream<LogEntry> newestFirst() {
        return byArrival.descendingMap().values().stream();
    }
}
