package io.spirula.mgr.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.mon.store.MemoryKeyValueStore;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts a monitor's work for the boot of all OSDs at once and for {@code df}, in clusters of two sizes. */
@Tag(Tier.Nightly.LIMITS)
class BootOfAllOsdsTest {
    private static final int GROWTH = 4;

    /** The epochs in which OSDs have booted, and the bytes that the monitor has allocated. */
    private record Work(long bootEpochs, long bootBytes, long dfBytes) {}

    @Test
    void theWorkGrowsNoFasterThanTheCluster() {
        Work large = measure(5 * GROWTH); // The JVM's warm-up must not count for the small cluster.
        Work small = measure(5);

        assertThat(large.bootEpochs).isLessThanOrEqualTo(small.bootEpochs + 1);
        assertThat((double) large.bootBytes / small.bootBytes).isLessThan(1.4 * GROWTH);
        assertThat((double) large.dfBytes / small.dfBytes).isLessThan(1.4 * GROWTH);
    }

    @Test
    void aRepeatedRequestInTheSameEpochBootsAnOsdOnce() {
        StubCluster cluster = new StubCluster(4, 1, 320);
        cluster.startMonitors(List.of(new MemoryKeyValueStore()));
        cluster.osds.forEach(osd -> osd.bootRequests = 2);

        cluster.start(cluster.osds.size());

        assertThat(cluster.command("log last", ",\"num\":1000").lines().filter(line -> line.endsWith(" boot")))
                .hasSameSizeAs(cluster.osds);
    }

    private static Work measure(int racks) {
        StubCluster cluster = new StubCluster(racks, 10, 320);
        cluster.startMonitors(List.of(new MemoryKeyValueStore()));
        cluster.command("osd pool set noautoscale", "");
        cluster.command("balancer off", "");
        MeteredReactor monitor = cluster.monitors.getFirst().reactor;
        cluster.osds.forEach(osd -> osd.start(cluster.monitors.getFirst(), cluster.managers.getFirst()));
        cluster.time.pass(Duration.ofSeconds(2));
        // The maps are held back. Each OSD needs the addresses of all others, so their bytes cannot be linear.
        cluster.monitors.getFirst().backlogBytes = Long.MAX_VALUE;
        monitor.take();
        cluster.osds.forEach(osd -> osd.tick(new BitSet()));
        for (int i = 0; i < 500 && cluster.map().numUpOsds() < cluster.osds.size(); i++) {
            cluster.time.pass(Duration.ofMillis(10));
        }
        assertThat(cluster.map().numUpOsds()).isEqualTo(cluster.osds.size());
        long bootBytes = monitor.take().allocatedBytes;
        long epochs = cluster.map().osds().stream()
                .mapToInt(row -> row.info().upFrom())
                .distinct()
                .count();

        cluster.reportAll();
        cluster.time.pass(Duration.ofSeconds(1));
        cluster.command("df", ""); // The first query of a CRUSH map builds its index.
        monitor.take();
        assertThat(cluster.command("df", ",\"format\":\"json\"")).containsPattern("\"max_avail\": ?[1-9]");
        return new Work(epochs, bootBytes, monitor.take().allocatedBytes);
    }
}
