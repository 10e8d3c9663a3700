package io.spirula.osd.queue;

/**
 * Counts the bytes of the store's reads and writes in flight. Once they are more than the disks need to stay busy,
 * further work waits in the {@link OpQueue}, where it can still be reordered.
 */
public final class StoreInFlightBytes {
    /** The number of bytes that each read or write is charged in addition to its data. */
    static final long BASE = 32 << 10;
    /**
     * The default limit of bytes in flight: enough to keep the disks busy and to batch commits, but done within a
     * fraction of a second.
     */
    public static final long ENOUGH = 16L << 20;

    private final long enough;
    private long bytes;
    private Runnable eased = () -> {};

    public StoreInFlightBytes() {
        this(ENOUGH);
    }

    /**
     * Creates a counter with a given limit.
     *
     * @param enough the number of bytes in flight at which the store counts as busy
     */
    public StoreInFlightBytes(long enough) {
        this.enough = enough;
    }

    /** Sets the callback that runs whenever the store's load drops below the limit. */
    void whenBelowLimit(Runnable task) {
        eased = task;
    }

    public boolean takesMore() {
        return bytes < enough;
    }

    long bytes() {
        return bytes;
    }

    void began(long more) {
        bytes += BASE + more;
    }

    void ended(long less) {
        boolean took = takesMore();
        bytes -= BASE + less;
        if (!took && takesMore()) {
            eased.run();
        }
    }
}
