package io.spirula.common.message.cephfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileLayoutTest {
    private static final int UNIT = 65536;

    private final FileLayout layout = new FileLayout(UNIT, 3, 2 * UNIT, 1, Bytes.EMPTY);

    @ParameterizedTest
    @ValueSource(longs = {0, 1, UNIT, UNIT + 1, 3 * UNIT + 5, 6 * UNIT, 6 * UNIT + 1, 1_000_000})
    void theObjectsOfAFileHaveAllItsBytesAndShowItsSize(long size) {
        long count = layout.objectCount(size);

        assertThat(LongStream.range(0, count)
                        .map(o -> layout.objectBytes(o, size))
                        .sum())
                .isEqualTo(size);
        assertThat(layout.objectBytes(count, size)).isZero();
        assertThat(LongStream.range(0, count)
                        .map(o -> layout.fileEnd(o, layout.objectBytes(o, size)))
                        .max()
                        .orElse(0))
                .isEqualTo(size);
    }
}
