package io.spirula.host.daemon;

import com.sun.management.ThreadMXBean;
import io.spirula.common.encoding.DataBufferPool;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * Gives memory back to the system once after each burst of work. A JVM shrinks its heap and frees direct buffers only
 * in a garbage collection, which an idle one never runs. Its option for periodic collections would repeat them for
 * ever.
 */
public final class IdleMemoryRelease {
    private static final Duration PERIOD = Duration.ofSeconds(5);

    /** The most bytes that an idle process allocates in a period, for heartbeats and reports. */
    private static final long IDLE_BYTES = 3 << 20;

    /** The idle periods before the collection. The stores have dropped their buffers by then. */
    private static final int IDLE_PERIODS = 4;

    private IdleMemoryRelease() {}

    /** Starts the thread that watches a process with that many daemons for its life. */
    public static void start(int daemons) {
        Thread.ofPlatform().name("memory-release").daemon().start(() -> watch(daemons * IDLE_BYTES));
    }

    private static void watch(long idleBytes) {
        try {
            Thread.sleep(PERIOD); // The management classes would delay the start.
            var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
            HeapHeadroom headroom = new HeapHeadroom();
            int idlePeriods = 0;
            while (true) {
                long before = threads.getTotalThreadAllocatedBytes();
                Thread.sleep(PERIOD);
                DataBufferPool.SHARED.trim();
                headroom.check();
                idlePeriods = threads.getTotalThreadAllocatedBytes() - before < idleBytes ? idlePeriods + 1 : 0;
                if (idlePeriods == IDLE_PERIODS) {
                    headroom.reset();
                    System.gc();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
