package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Detects that an index shard is overloaded with writes, and finds the row at which a split would halve the load.
 *
 * <p>The load is this reactor's average number of row writes in flight during a measuring period. It grows with both
 * the write rate and the latency. So it also reflects the writes of other gateways, and needs no knowledge of the
 * disks.
 *
 * <p>A split point is chosen in one period and verified against the writes of the next. This avoids useless splits for
 * ascending keys, whose writes would all go to the upper half.
 */
final class ShardLoadTracker {
    /** The average number of row writes in flight at which a shard counts as overloaded: a quarter of a full batch. */
    private static final int BUSY_ROWS = 32;

    /** The least share of {@link #BUSY_ROWS} for one of a gateway's reactors. */
    private static final int MIN_BUSY_ROWS = 4;
    /**
     * The minimum number of writes in a measuring period. Fewer writes indicate a stalled cluster, which a split would
     * not help.
     */
    private static final int MIN_WRITES = 8;

    private final long periodNanos;
    private final int busyRows;
    private long beganNanos;
    /** The total latency of all row writes in this measuring period. */
    private long rowNanos;

    private int writes;
    private @Nullable Bytes proposed;
    private long below;
    private long above;
    /** The rows of the largest batch in this measuring period, from which a split point is proposed. */
    private List<Bytes> sample = List.of();

    ShardLoadTracker(RadosStoreSettings settings) {
        periodNanos = settings.loadPeriod().toNanos();
        busyRows = Math.max(MIN_BUSY_ROWS, BUSY_ROWS / settings.reactors());
    }

    /**
     * Records a completed write of a batch. Returns the row at which to split the shard, or null if no split is needed.
     */
    @Nullable
    Bytes add(List<OmapChange> batch, long startNanos, long endNanos) {
        if (writes++ == 0) {
            beganNanos = startNanos;
        }
        rowNanos += batch.size() * (endNanos - startNanos);
        if (batch.size() >= Math.max(busyRows, sample.size())) {
            sample = batch.stream().map(commit -> commit.row).toList();
        }
        Bytes row = proposed;
        if (row != null) {
            long lower = batch.stream()
                    .filter(commit -> commit.row.compareTo(row) < 0)
                    .count();
            below += lower;
            above += batch.size() - lower;
        }
        if (endNanos - beganNanos < periodNanos) {
            return null;
        }
        boolean busy = writes >= MIN_WRITES && rowNanos >= busyRows * (endNanos - beganNanos);
        boolean shares = row != null && 4 * Math.min(below, above) >= below + above;
        proposed = busy && !shares
                ? sample.stream().sorted().skip(sample.size() / 2).findFirst().orElse(null)
                : null;
        writes = 0;
        rowNanos = 0;
        below = 0;
        above = 0;
        sample = List.of();
        return busy && shares ? row : null;
    }
}
