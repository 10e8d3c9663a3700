package io.spirula.osd.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // It counts the heap and the reads of the whole process.
@Tag(Tier.Nightly.LIMITS)
class LargeStoreTest {
    @Test
    void neitherAStartNorALookUpReadsMuchOfAStoreWhoseObjectsAreAllCloned(@TempDir Path directory) {
        LargeStore store = new LargeStore(directory);
        store.generate(8192);

        LargeStore.Start start = store.start();

        assertThat(start.dataBytes()).isEqualTo(32L << 30);
        assertThat(start.heapBytes()).isLessThan(8 << 20);
        assertThat(start.readBytes())
                .as("of 90 MB of records, and 10 MiB of the journal")
                .isLessThan(14 << 20);
        assertThat(store.bytesPerLookUp(8192, 32 << 10, 500)).isLessThan(16_000);
    }
}
