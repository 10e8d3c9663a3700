package io.spirula.simulator.fs;

import io.spirula.simulator.SimulationFailure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Checks that reads of a file attribute that only grows, such as a size, are linearizable. A read must return at least
 * the highest value that was written or read before the read began, and at most the highest value written so far.
 *
 * <p>A write may be lost only if its client crashes or is evicted. Even then, it must survive if it was confirmed as
 * durable or read by another client.
 */
final class MonotonicValueChecker {
    /** The inode numbers of the directories that have a link to the file. The first one is used most often. */
    final List<Long> directories;

    final String name;
    private final Map<SimCephFsClient, Long> written = new LinkedHashMap<>();
    private long newest;
    private long certain;

    MonotonicValueChecker(String name, List<Long> directories) {
        this.directories = directories;
        this.name = name;
    }

    /** Returns the next higher value, which a new write will store. */
    long next() {
        return ++newest;
    }

    void written(SimCephFsClient by, long value) {
        written.merge(by, value, Math::max);
    }

    void durable(long value) {
        certain = Math.max(certain, value);
    }

    /** Records the start of a read. Returns a callback that checks the value that the read returns. */
    LongConsumer read(SimCephFsClient reader) {
        long certainAtStart = certain;
        Map<SimCephFsClient, Long> writtenAtStart = new LinkedHashMap<>(written);
        return value -> {
            writtenAtStart.keySet().removeIf(SimCephFsClient::isLost);
            long least = writtenAtStart.values().stream().reduce(certainAtStart, Math::max);
            if (reader.isLost()) {
                return;
            }
            if (value < least || value > newest) {
                throw new SimulationFailure(
                        reader + " reads " + value + " from " + name + ", not " + least + " to " + newest);
            }
            if (written.getOrDefault(reader, 0L) != value) {
                durable(value);
            }
        };
    }
}
