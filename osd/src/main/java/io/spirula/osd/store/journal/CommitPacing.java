package io.spirula.osd.store.journal;

/**
 * Decides how long a group commit waits for more transactions. Waiting pays off because a commit costs as much CPU time
 * as several small transactions, and the replies to one commit share network packets.
 *
 * <p>The number of writes that clients have in flight is estimated as the transactions in a commit plus those that
 * arrive during it. The next commit waits until most of that number are queued. So a client with one or two writes in
 * flight never waits. Only one thread at a time may use an instance.
 *
 * <p>The wait ends at the latest when the disk has been idle four times as long as a commit takes, or for
 * {@code osd_commit_delay_max}. The reactor could save some CPU time by committing itself, but then reads would wait
 * for the disk.
 */
public final class CommitPacing {
    /** The share of the transactions in flight for which a commit waits. Waiting for all would idle the clients. */
    private static final double SHARE = 0.9;

    private static final int FEWEST = 3;

    /** The size of a group commit, in transactions, beyond which waiting for more saves little. */
    private static final int ENOUGH = 16;

    /**
     * The longest wait for more transactions, as a multiple of the duration of a commit. This keeps the wait short on a
     * fast disk.
     */
    private static final int WAIT_FACTOR = 4;

    /** The weight of the latest commit in the exponential moving averages. */
    private static final double WEIGHT = 0.25;

    private final long maxDelayNanos;
    private double inFlight;
    private double commitNanos;
    private long lastEndNanos;

    /**
     * Creates the pacing for one store's group commits.
     *
     * @param maxDelayNanos the longest time from the end of one commit to the start of the next; 0 for no waiting
     */
    public CommitPacing(long maxDelayNanos) {
        this.maxDelayNanos = maxDelayNanos;
    }

    /**
     * Updates the averages after a commit. {@code transactions} counts the committed ones and those that arrived during
     * the commit.
     */
    public void committed(int transactions, long startNanos, long endNanos) {
        inFlight += WEIGHT * (Math.min(transactions, ENOUGH / SHARE) - inFlight);
        commitNanos += WEIGHT * (endNanos - startNanos - commitNanos);
        lastEndNanos = endNanos;
    }

    /** Returns the number of queued transactions at which a commit starts without further delay. */
    public int awaited() {
        int count = (int) Math.round(SHARE * inFlight);
        return count < FEWEST ? 1 : count;
    }

    /** Returns how many more nanoseconds a commit waits while fewer than {@link #awaited} transactions are queued. */
    public long remainingNanos(long nowNanos) {
        long delay = Math.min(maxDelayNanos, (long) (WAIT_FACTOR * commitNanos));
        return awaited() <= 1 ? 0 : Math.max(0, lastEndNanos + delay - nowNanos);
    }
}
