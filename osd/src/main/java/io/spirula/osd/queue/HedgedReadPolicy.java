package io.spirula.osd.queue;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The policy for hedged reads of erasure-coded shards: decides when a read is late, and whether other shards may be
 * read instead. A read is late after the 95th percentile of recent latencies. The budget allows one extra read per
 * twenty. All PGs share this state and one timer, so that a hanging OSD is noticed once, and a timely read costs no
 * timer.
 */
public final class HedgedReadPolicy {
    /** A read that waits for shards. */
    public interface PendingShardRead {
        long startedNanos();

        boolean isOver();

        /** Called once if the read takes longer than the 95th percentile of recent shard reads. */
        void isLate();
    }

    private static final int REMEMBERED = 128;
    /** The number of shard reads after which the latency percentile is recomputed. */
    private static final int RECOMPUTE_INTERVAL = 32;

    private static final int READS_FOR_ONE = 20;
    private static final int MOST_SAVED = 20 * READS_FOR_ONE;
    /**
     * The multiple of the usual latency after which a slow shard read is retried on other shards even if the budget for
     * extra reads is used up. The slow OSD may be hanging.
     */
    private static final int OVERDUE = 4;

    private static final long LEAST_NANOS = 2_000_000;
    private static final long FIRST_NANOS = 100_000_000;

    /** The time for a byte at 50 MB/s, which a busy disk or network may need. */
    private static final long NANOS_PER_BYTE = 20;

    private final Reactor reactor;
    private final long[] nanos = new long[REMEMBERED];
    /** The shard reads in flight that are not late yet, oldest first. */
    private final ArrayDeque<PendingShardRead> waiting = new ArrayDeque<>();
    /** The OSDs that were too slow for a shard read and have not answered since. Reads avoid them. */
    private final BitSet slow = new BitSet();

    private long count;
    private long usual = FIRST_NANOS;
    private int saved = MOST_SAVED;
    private Reactor.@Nullable Timer timer;
    private long timerNanos;

    public HedgedReadPolicy(Reactor reactor) {
        this.reactor = reactor;
    }

    /** Starts timing a shard read, and calls {@link PendingShardRead#isLate} if it takes too long. */
    public void watch(PendingShardRead read) {
        while (!waiting.isEmpty() && waiting.peek().isOver()) {
            waiting.remove();
        }
        waiting.add(read);
        setTimer();
    }

    /**
     * Sets the timer for the moment at which the oldest shard read in flight counts as late, unless it already fires
     * earlier.
     */
    private void setTimer() {
        PendingShardRead oldest = waiting.peek();
        if (oldest == null || timer != null && timerNanos - oldest.startedNanos() <= usual) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerNanos = oldest.startedNanos() + usual;
        timer = reactor.schedule(
                Duration.ofNanos(Math.max(0, timerNanos - reactor.clock().nanoTime())), this::checkDeadlines);
    }

    private void checkDeadlines() {
        timer = null;
        long now = reactor.clock().nanoTime();
        while (!waiting.isEmpty()
                && (waiting.peek().isOver() || now - waiting.peek().startedNanos() >= usual)) {
            PendingShardRead read = waiting.remove();
            if (!read.isOver()) {
                read.isLate();
            }
        }
        setTimer();
    }

    /** Notes how long a read of another OSD's shard has taken. */
    public void took(long tookNanos) {
        nanos[(int) (count++ % REMEMBERED)] = tookNanos;
        saved = Math.min(saved + 1, MOST_SAVED);
        if (count % RECOMPUTE_INTERVAL == 0) {
            long[] sorted = Arrays.copyOf(nanos, (int) Math.min(count, REMEMBERED));
            Arrays.sort(sorted);
            usual = Math.max(LEAST_NANOS, sorted[sorted.length * 95 / 100]);
        }
    }

    /** Returns the time within which 95 % of the latest reads were answered. */
    public Duration usual() {
        return Duration.ofNanos(usual);
    }

    /**
     * Asks for permission to read {@code reads} extra shards in place of slow ones, and charges them to the budget for
     * such reads. Returns false, and charges nothing, if the budget is too small and the slow read is not far overdue.
     */
    public boolean spend(int reads, long waitedNanos) {
        if (saved < reads * READS_FOR_ONE && waitedNanos < OVERDUE * usual) {
            return false;
        }
        saved = Math.max(saved - reads * READS_FOR_ONE, -MOST_SAVED);
        return true;
    }

    /** Returns the time before which a read of that size is not hedged, however quick the latest reads were. */
    public static long transferNanos(int bytes) {
        return bytes * NANOS_PER_BYTE;
    }

    public boolean isAnySlow() {
        return !slow.isEmpty();
    }

    public boolean isSlow(int osd) {
        return slow.get(osd);
    }

    /** Marks an OSD as slow. The caller waits for its reply, and calls {@link #trust} when that wait ends. */
    public void avoid(int osd) {
        slow.set(osd);
    }

    /** Clears an OSD's mark as slow, because it has answered or its answer is not awaited any more. */
    public void trust(int osd) {
        slow.clear(osd);
    }
}
