package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.PageRequest;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The header of a table's summary and the registrations of its writers, with further pages of the same read. */
public final class SummarySnapshot {
    /** The number of shards up to which readers ask the shards themselves, and so get exact answers. */
    private static final int FEW_SHARDS = 8;

    /** The age at which a registration counts as abandoned. A wrong clock only causes or delays a sweep. */
    private static final Duration REGISTRATION_LIFE = Duration.ofSeconds(30);

    static final List<PageRequest> REQUESTS = List.of(
            SummaryKeys.headerRequest(),
            SummaryKeys.after(SummaryKeys.WRITERS, Bytes.EMPTY, ShardOmapStore.MAX_ENTRIES));

    final Bytes storedHeader;
    final @Nullable SummaryHeader header;
    private final List<ShardOmapStore.Page> pages;

    SummarySnapshot(List<ShardOmapStore.Page> pages) {
        this.pages = pages;
        List<Map.Entry<Bytes, Bytes>> found = pages.getFirst().pairs();
        storedHeader = found.isEmpty() ? Bytes.EMPTY : found.getFirst().getValue();
        header = SummaryHeader.decode(storedHeader);
    }

    /** Returns the state of the table's first shard. */
    public ShardState state() {
        return pages.getFirst().state();
    }

    /** Returns the result of one of the further reads. */
    public ShardOmapStore.Page page(int index) {
        return pages.get(REQUESTS.size() + index);
    }

    /** Returns whether the table should have a summary. */
    public boolean isSharded() {
        return state().next() != null && state().phase() != ShardState.Phase.DROPPED;
    }

    /** Returns whether the table is known to have so few shards that reading all of them is cheap. */
    public boolean isSmall() {
        return !isSharded() || isComplete() && shards() <= FEW_SHARDS;
    }

    /** Returns whether the summary answers in place of the shards. */
    public boolean replacesShards() {
        return isComplete() && !isSmall();
    }

    private boolean isComplete() {
        return header != null && header.coverage() == SummaryHeader.Coverage.COMPLETE;
    }

    long shards() {
        return header == null ? 0 : header.shards();
    }

    public Map<String, Long> counters() {
        return header == null ? Map.of() : header.counters();
    }

    /** Returns the time before which all writes have been published, given the time at which this read began. */
    public Instant completeUntil(Instant start) {
        long untilMs =
                header != null && header.cursor().isSweeping() ? header.cursor().sinceMs() : Long.MAX_VALUE;
        return Instant.ofEpochMilli(pages.get(1).pairs().stream()
                .mapToLong(SummarySnapshot::timeMs)
                .reduce(Math.min(untilMs, start.toEpochMilli()), Math::min));
    }

    List<Map.Entry<Bytes, Bytes>> expiredWriters(Instant now) {
        return expired(pages.get(1), REGISTRATION_LIFE, now);
    }

    boolean needsSweep(Instant now) {
        boolean isUnfinished =
                !isComplete() || header != null && header.cursor().isSweeping();
        return isSharded() && (isUnfinished || !expiredWriters(now).isEmpty());
    }

    /** Returns the registrations or announcements of a page that have reached an age. */
    static List<Map.Entry<Bytes, Bytes>> expired(ShardOmapStore.Page page, Duration age, Instant now) {
        return page.pairs().stream()
                .filter(pair -> now.toEpochMilli() - timeMs(pair) > age.toMillis())
                .toList();
    }

    static long timeMs(Map.Entry<Bytes, Bytes> pair) {
        return pair.getValue().size() == Long.BYTES ? new Decoder(pair.getValue()).u64() : 0;
    }
}
