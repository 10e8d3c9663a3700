package io.spirula.osd.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyValueBatchTest {
    private static final int FIRST_SIZE = 64 << 10;

    private final KeyValueBatch batch = new KeyValueBatch(FIRST_SIZE);

    /** Fills the batch with values of 1 KiB, checks and clears it, and returns the buffer that has held them. */
    private byte[] use(int kibibytes) {
        for (int i = 0; i < kibibytes; i++) {
            batch.put(ColumnFamily.OMAP, i, Bytes.EMPTY, Bytes.zeros(1024));
        }
        List<Integer> sizes = new ArrayList<>();
        batch.forEach((_, _, _, value) -> sizes.add(value.size()));
        assertThat(sizes).hasSize(kibibytes).containsOnly(1024);
        byte[] buffer = batch.bytes().backingArray();
        batch.clear();
        return buffer;
    }

    @Test
    void theMemoryOfABurstIsGivenBack() {
        use(3000);
        for (int i = 0; i < 16; i++) {
            use(1);
        }
        assertThat(use(1).length).isEqualTo(FIRST_SIZE);
    }

    @Test
    void aBufferThatIsNeededAgainAndAgainIsKept() {
        byte[] first = use(900);
        for (int i = 1; i < 100; i++) {
            assertThat(use(i % 10 == 0 ? 900 : 1) == first).as("use %d", i).isTrue();
        }
    }

    @Test
    void aCheckpointOfJustOverAMebibyteGetsNoBufferOfTwo() {
        assertThat(use(1100).length).isLessThan(3 << 19);
    }
}
