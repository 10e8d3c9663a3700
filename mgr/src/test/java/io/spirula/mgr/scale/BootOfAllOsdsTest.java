package io.spirula.mgr.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.mon.store.MemoryKeyValueStore;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts a monitor's work for the boot of all OSDs at once and for {@code df}, in clusters of two sizes. */
@Tag(Tier.Nightly.LIMITS)
class BootOfAllOsdsTest {
    private static final int GROWTH = 4;

    /** The epochs in which OSDs have booted, and the bytes that the monitor has allocated. */
    private record Work(long bootEpochs, long bootBytes, long dfBytes) {}

    /** After a power cut, the map still has all OSDs up. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWorkGrowsNoFasterThanTheCluster(boolean afterPowerCut) {
        Work large = measure(5 * GROWTH, afterPowerCut); // The JVM's warm-up must not count for the small cluster.
        Work small = measure(5, afterPowerCut);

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

    @Test
    void aRepeatedRequestAfterAPowerCutMarksAnOsdDownAndUpOnce() {
        StubCluster cluster = new StubCluster(4, 1, 320);
        cluster.startMonitors(List.of(new MemoryKeyValueStore()));
        cluster.start(cluster.osds.size());
        int before = cluster.map().epoch();
        cluster.osds.forEach(osd -> osd.bootRequests = 2);

        bootAll(cluster);

        assertThat(cluster.map().osds()).allSatisfy(row -> {
            assertThat(row.info().downAt()).isEqualTo(before + 1);
            assertThat(row.info().upFrom()).isEqualTo(before + 2);
        });
    }

    /** Starts new processes for all OSDs, and returns the bytes that the monitor allocates until they are up. */
    private static long bootAll(StubCluster cluster) {
        StubMessenger monitor = cluster.monitors.getFirst();
        // The maps are held back. Each OSD needs the addresses of all others, so their bytes cannot be linear.
        monitor.backlogBytes = Long.MAX_VALUE;
        cluster.osds.forEach(osd -> osd.start(monitor, cluster.managers.getFirst()));
        cluster.time.pass(Duration.ofSeconds(2));
        int before = cluster.map().epoch();
        BooleanSupplier haveBooted = () -> cluster.map().osds().stream()
                .allMatch(row -> row.isUp() && row.info().upFrom() > before);
        monitor.reactor.take();
        for (StubOsd osd : cluster.osds) {
            osd.epoch = before;
            osd.boot();
        }
        for (int i = 0; i < 1000 && !haveBooted.getAsBoolean(); i++) {
            cluster.time.pass(Duration.ofMillis(10));
        }
        assertThat(haveBooted.getAsBoolean()).isTrue();
        return monitor.reactor.take().allocatedBytes;
    }

    private static Work measure(int racks, boolean afterPowerCut) {
        StubCluster cluster = new StubCluster(racks, 10, 320);
        cluster.startMonitors(List.of(new MemoryKeyValueStore()));
        cluster.command("osd pool set noautoscale", "");
        cluster.command("balancer off", "");
        MeteredReactor monitor = cluster.monitors.getFirst().reactor;
        if (afterPowerCut) {
            bootAll(cluster);
        }
        long bootBytes = bootAll(cluster);
        long epochs = cluster.map().osds().stream()
                .flatMap(row -> Stream.of(row.info().downAt(), row.info().upFrom()))
                .filter(epoch -> epoch != 0)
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
