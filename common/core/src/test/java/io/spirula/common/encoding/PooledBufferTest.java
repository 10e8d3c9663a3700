package io.spirula.common.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
    void onlyBytesWithinOnePooledRangeHaveADirectView() {
        Bytes both = ScatteredBytes.join(List.of(DATA, lent));

        assertThat(PooledBuffer.directView(both.slice(DATA.size() + 1, 5)))
                .isEqualTo(ByteBuffer.wrap(DATA.toArray(), 1, 5));
        assertThat(PooledBuffer.directView(both.slice(DATA.size() - 1, 5))).isNull();
        assertThat(PooledBuffer.directView(both.slice(0, 5))).isNull();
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
        Bytes buffer = Objects.requireNonNull(pool.acquire(64 << 10));
        pool.trim();
        pool.trim();
        assertThat(pool.heldBytes()).isPositive();

        PooledBuffer.discard(buffer);
        PooledBuffer.discard(Objects.requireNonNull(pool.acquire(64 << 10)));
        pool.trim();
        assertThat(pool.heldBytes()).isPositive();
        pool.trim();
        assertThat(pool.heldBytes()).isZero();
    }

    @Test
    void buffersOfAllSizesShareTheMemoryOfAPoolAndNeverOverlap() {
        DataBufferPool pool = DataBufferPool.of(1 << 20);
        Random random = new Random(1);
        DataBufferPool.Loan[] loans = new DataBufferPool.Loan[16];
        for (int step = 0; step < 500; step++) {
            int owner = random.nextInt(loans.length);
            DataBufferPool.Loan old = loans[owner];
            if (old != null) {
                assertThat(pages(old).allMatch(at -> old.buffer().get(at) == owner))
                        .isTrue();
                old.giveBack().run();
            }
            loans[owner] = pool.borrow(random.nextInt(1 << 20));
            if (loans[owner] != null) {
                pages(loans[owner]).forEach(at -> loans[owner].buffer().put(at, (byte) owner));
            }
        }
        assertThat(pool.borrow(8 << 20)).isNull();
        Stream.of(loans)
                .filter(Objects::nonNull)
                .forEach(loan -> loan.giveBack().run());

        assertThat(pool.borrow(8 << 20)).isNotNull();
    }

    private static IntStream pages(DataBufferPool.Loan loan) {
        return IntStream.iterate(0, at -> at < loan.buffer().capacity(), at -> at + 4096);
    }

    @Test
    void aLentListGivesItsBuffersBackOnceItHasBeenCopied() {
        Bytes loan = PooledBuffer.share(ScatteredBytes.join(List.of(DATA, lent)));

        assertThat(loan.slice(DATA.size(), 4)).isEqualTo(Bytes.of("some"));
        assertThat(givenBack).hasValue(1);
        assertThat(loan).isEqualTo(Bytes.concat(List.of(DATA, DATA)));
    }
}
