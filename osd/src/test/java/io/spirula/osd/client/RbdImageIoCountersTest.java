package io.spirula.osd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.common.message.mgr.RbdImageIoStats.ImageId;
import io.spirula.common.message.mgr.RbdImageIoStats.IoTotals;
import io.spirula.common.types.ObjectId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RbdImageIoCountersTest {
    private final RbdImageIoCounters counters = new RbdImageIoCounters();

    private void count(long pool, String name, boolean isWrite) {
        counters.watch(Set.of(2L));
        counters.count(
                new ObjectId(pool, Bytes.of("ns"), Bytes.EMPTY, Bytes.of(name), ObjectId.HEAD, 0, false),
                isWrite,
                new IoTotals(1, 10, 100));
    }

    @Test
    void dataCountsForItsImageAlsoInADataPool() {
        count(2, "rbd_data.1234.0000000000000000", true);
        count(7, "rbd_data.2.1234.0000000000000001", true);
        count(2, "rbd_data.1234.0000000000000002", false);
        count(7, "rbd_data.1234.0000000000000000", true);
        count(2, "rbd_header.1234", true);

        assertThat(counters.take())
                .containsExactly(new RbdImageIoStats(
                        new ImageId(2, "ns", "1234"), new IoTotals(1, 10, 100), new IoTotals(2, 20, 200)));
        assertThat(counters.take()).isEmpty();
    }

    @Test
    void theNumberOfImagesIsLimited() {
        for (int i = 0; i <= RbdImageIoStats.IMAGES_MAX; i++) {
            count(2, "rbd_data." + i + ".0", true);
        }
        assertThat(counters.take()).hasSize(RbdImageIoStats.IMAGES_MAX);
    }
}
