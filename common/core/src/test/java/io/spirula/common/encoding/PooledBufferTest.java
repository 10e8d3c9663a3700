package io.spirula.common.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PooledBufferTest {
    private static final Bytes DATA = Bytes.of("some data");

    private final AtomicInteger givenBack = new AtomicInteger();
    private final ByteBuffer buffer =
            ByteBuffer.allocateDirect(DATA.size()).put(DATA.toArray()).flip();
    private final Bytes lent = PooledBuffer.wrap(buffer, DATA.sums(), givenBack::incrementAndGet);

    @Test
    void sizesSlicesAndKnownChecksumsNeedNoCopy() {
        assertThat(lent.size()).isEqualTo(DATA.size());
        assertThat(lent.crc32c(5)).isEqualTo(DATA.crc32c(5));
        assertThat(PooledBuffer.view(lent.slice(2, 7).slice(3, 4)))
                .isEqualTo(ByteBuffer.wrap(DATA.toArray(), 5, 4))
                .matches(ByteBuffer::isDirect);
        assertThat(givenBack).hasValue(0);
    }

    @Test
    void checksumsOfBytesThatArriveInPartsCoverOnlyWhatHasArrived() {
        Random random = new Random(1);
        byte[] data = new byte[3 * Bytes.CRC_BLOCK_BYTES + 100];
        random.nextBytes(data);
        ByteBuffer target = ByteBuffer.allocateDirect(data.length);
        Bytes arriving = PooledBuffer.wrap(target, null, () -> {});

        while (target.hasRemaining()) {
            target.put(data, target.position(), Math.min(target.remaining(), random.nextInt(10_000)));
            PooledBuffer.filled(arriving, target.position());
        }

        assertThat(ScatteredBytes.sums(arriving)).isEqualTo(Bytes.wrap(data).sums());
    }

    @Test
    void onlyConsecutivePartsAreAdjacent() {
        assertThat(PooledBuffer.adjacent(List.of(lent.slice(1, 3), lent.slice(4, 2))))
                .isEqualTo(ByteBuffer.wrap(DATA.toArray(), 1, 5));
        assertThat(PooledBuffer.adjacent(List.of(lent.slice(1, 3), lent.slice(5, 2))))
                .isNull();
        assertThat(PooledBuffer.adjacent(List.of(lent.slice(1, 3), DATA.slice(4, 2))))
                .isNull();
    }

    @Test
    void anyOtherUseCopiesTheBytesAndGivesTheBufferBack() {
        Bytes part = lent.slice(5, 4);
        assertThat(lent.get(0)).isEqualTo(DATA.get(0));
        buffer.clear().put(new byte[DATA.size()]);

        assertThat(givenBack).hasValue(1);
        assertThat(part).isEqualTo(Bytes.of("data"));
        assertThat(PooledBuffer.view(part)).isEqualTo(ByteBuffer.wrap(DATA.toArray(), 5, 4));
        assertThat(lent).isEqualTo(DATA);
    }

    @Test
    void theBufferStaysUntilItsLastUseHasEnded() {
        Bytes scattered = ScatteredBytes.of(2, List.of(DATA, lent), place -> place.at(1, 3, 2));
        PooledBuffer.retain(scattered);
        PooledBuffer.retain(lent.slice(0, 1));
        PooledBuffer.release(lent);
        assertThat(lent).isEqualTo(DATA);
        assertThat(givenBack).hasValue(0);

        PooledBuffer.release(scattered);
        assertThat(givenBack).hasValue(1);
    }

    @Test
    void bytesThatWereReleasedCannotShowTheBuffersNextContents() {
        PooledBuffer.retain(lent);
        PooledBuffer.release(lent);

        assertThatThrownBy(() -> PooledBuffer.view(lent)).isInstanceOf(IllegalStateException.class);
        assertThat(givenBack).hasValue(1);
        assertThatThrownBy(lent::toArray).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aPoolDropsOnlyBuffersThatWereUnusedBetweenTwoTrims() {
        DataBufferPool pool = DataBufferPool.of(1 << 20);
        List<Byte> firstBytes = new ArrayList<>();
        for (int trims = 1; trims <= 3; trims++) {
            Bytes buffer = Objects.requireNonNull(pool.acquire(64 << 10));
            firstBytes.add(PooledBuffer.view(buffer).get(0));
            PooledBuffer.view(buffer).put(0, (byte) 7);
            PooledBuffer.discard(buffer);
            IntStream.range(0, trims).forEach(unused -> pool.trim());
        }
        assertThat(firstBytes).containsExactly((byte) 0, (byte) 7, (byte) 0);
    }
}
