package io.spirula.host.daemon;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Gives the heap more room under a lasting load. G1 marks a tight heap without a break, which takes a tenth of an OSD's
 * CPU time, and grows it only for long pauses.
 */
final class HeapHeadroom {
    private static final String FREE_PERCENT = "MinHeapFreeRatio";
    private static final int ROOMY_PERCENT = 45;
    private static final int PERIODS = 12;

    /** The pauses within that many periods from which the heap is too tight. Each marking has two. */
    private static final int MANY_PAUSES = 30;

    private final HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final int usualPercent = option(FREE_PERCENT);
    private final Queue<Long> counts = new ArrayDeque<>();

    /** Looks at the collector. Called periodically. */
    void check() {
        check(ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("G1 Concurrent GC"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum());
    }

    void check(long pauses) {
        counts.add(pauses);
        if (counts.size() > PERIODS && pauses - counts.remove() >= MANY_PAUSES) {
            set(Math.max(usualPercent, ROOMY_PERCENT));
        }
    }

    /** Takes the room back, because the load has ended. */
    void reset() {
        counts.clear();
        set(usualPercent);
    }

    private void set(int percent) {
        jvm.setVMOption(FREE_PERCENT, Integer.toString(Math.min(percent, option("MaxHeapFreeRatio"))));
    }

    private int option(String name) {
        return Integer.parseInt(jvm.getVMOption(name).getValue());
    }
}
