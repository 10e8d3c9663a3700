package io.spirula.rgw.store.rados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShardWriteTest {
    private static ShardWrite withTally(int entries) {
        ShardWrite write = new ShardWrite().put(OmapKeys.TALLIES, Bytes.of("tally"));
        for (int i = 0; i < entries; i++) {
            write.put(OmapKeys.of(Bytes.of("row" + i), new CellAddress(TableSection.CURRENT)), Bytes.of("value"));
        }
        return write;
    }

    @Test
    void copiedEntriesAreSentApartFromTheirTally() {
        assertThat(withTally(100).batches()).extracting(Map::size).containsExactly(1, 100);
    }

    @Test
    void aSmallChangeIsOneBatch() {
        assertThat(withTally(2).batches()).extracting(Map::size).containsExactly(3);
        assertThat(new ShardWrite().batches()).isEmpty();
    }
}
