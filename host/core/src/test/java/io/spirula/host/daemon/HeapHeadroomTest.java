package io.spirula.host.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HeapHeadroomTest {
    private static String freePercent() {
        return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MinHeapFreeRatio")
                .getValue();
    }

    @Test
    void onlyFrequentMarkingGetsRoomAndOnlyUntilTheLoadEnds() {
        String usual = freePercent();
        HeapHeadroom headroom = new HeapHeadroom();

        LongStream.range(0, 100).forEach(headroom::check);
        assertThat(freePercent()).isEqualTo(usual);

        headroom.check(130);
        assertThat(freePercent()).isEqualTo("45").isNotEqualTo(usual);

        headroom.reset();
        assertThat(freePercent()).isEqualTo(usual);
    }
}
