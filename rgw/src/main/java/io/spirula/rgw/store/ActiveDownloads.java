package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.stream.ByteSource;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The streams of object data that this gateway has open, whose blobs garbage collection must keep. Thread-safe. */
public final class ActiveDownloads {
    /** The time without a read after which a stream counts as abandoned, even if nobody has closed it. */
    private static final Duration LONGEST_IDLE = Duration.ofHours(1);

    /** An object's row in a bucket index. The garbage collection entries for the object's data are in that row. */
    public record Row(String table, Bytes key) {}

    private final Clock clock;
    private final Map<Row, Set<Download>> open = new LinkedHashMap<>();

    public ActiveDownloads(Clock clock) {
        this.clock = clock;
    }

    /** Returns a view of a stream of {@code length} bytes that keeps its blobs until it ends, fails or is closed. */
    public synchronized ByteSource track(Row row, List<String> blobIds, ByteSource source, long length) {
        Download download = new Download(row, blobIds, source, length);
        open.computeIfAbsent(row, x -> new LinkedHashSet<>()).add(download);
        return download;
    }

    /** Returns whether an open stream reads one of these blobs. */
    public synchronized boolean needsAny(Row row, Collection<String> blobIds) {
        Set<Download> downloads = open.get(row);
        return downloads != null
                && downloads.stream()
                        .flatMap(download -> download.blobIds.stream())
                        .anyMatch(Set.copyOf(blobIds)::contains);
    }

    /** Forgets abandoned streams, and returns the rows of those that have been open for at least {@code age}. */
    public synchronized List<Row> rowsOpenFor(Duration age) {
        long now = clock.nanoTime();
        List<Download> all = open.values().stream().flatMap(Set::stream).toList();
        all.stream()
                .filter(download -> now - download.readNanos > LONGEST_IDLE.toNanos())
                .forEach(this::forget);
        return all.stream()
                .filter(download -> now - download.startNanos >= age.toNanos())
                .map(download -> download.row)
                .distinct()
                .toList();
    }

    private synchronized void forget(Download download) {
        Set<Download> ofRow = open.get(download.row);
        if (ofRow != null && ofRow.remove(download) && ofRow.isEmpty()) {
            open.remove(download.row);
        }
    }

    private final class Download implements ByteSource {
        private final Row row;
        private final List<String> blobIds;
        private final ByteSource source;
        private final long startNanos = clock.nanoTime();
        private volatile long readNanos = startNanos;
        private long left;

        Download(Row row, List<String> blobIds, ByteSource source, long length) {
            this.row = row;
            this.blobIds = blobIds;
            this.source = source;
            left = length;
        }

        @Override
        public CompletableFuture<Bytes> next() {
            readNanos = clock.nanoTime();
            return source.next().whenComplete((data, error) -> {
                left = error == null ? left - data.size() : 0;
                if (left <= 0) {
                    forget(this);
                }
            });
        }

        @Override
        public void close() {
            forget(this);
            source.close();
        }
    }
}
