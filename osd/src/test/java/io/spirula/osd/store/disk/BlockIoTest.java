package io.spirula.osd.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.osd.store.simulated.SimulatedDisk;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BlockIoTest {
    private static final int LARGE = BlockIo.LARGE_BUFFER;

    @Test
    void onlyALargeReadWaitsWhileOthersHaveAllTheirBuffers() {
        BlockIo io = new BlockIo(
                new SimulatedDisk(LARGE).newFile(), () -> 0, BlockIo.READ_BUFFERS, DataBufferPool.of(LARGE));
        List<ByteBuffer> taken = Stream.generate(() -> io.take(LARGE))
                .limit(BlockIo.READ_BUFFERS)
                .toList();
        CompletableFuture<ByteBuffer> next = new CompletableFuture<>();
        Thread reader = Thread.ofPlatform().daemon().start(() -> next.complete(io.take(LARGE)));
        while (reader.isAlive() && reader.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }

        io.giveBack(io.take(BlockFile.BLOCK));
        io.write(List.of(new BlockWrite(0, Bytes.zeros(LARGE))));
        assertThat(io.lend(LARGE)).isNotNull();
        assertThat(next).isNotDone();

        io.giveBack(taken.getFirst());
        assertThat(next.join()).isSameAs(taken.getFirst());
    }

    @Test
    void largeReadsWithPausesBetweenThemDoNotPileUpUncollectedBuffers() {
        BlockIo io = new BlockIo(new SimulatedDisk(LARGE).newFile(), () -> 0);
        ByteBuffer first = io.take(LARGE);
        io.giveBack(first.position(BlockFile.BLOCK));

        pause(io);

        assertThat(io.take(LARGE))
                .isSameAs(first)
                .extracting(ByteBuffer::remaining)
                .isEqualTo(LARGE);
        assertThat(io.take(LARGE)).isNotSameAs(first);
    }

    @Test
    void theLargeBuffersOfAnIdleStoreCanBeCollected() {
        BlockIo io = new BlockIo(new SimulatedDisk(LARGE).newFile(), () -> 0);
        WeakReference<ByteBuffer> buffer = readOnce(io);

        pause(io);
        System.gc();

        assertThat(buffer.get()).isNull();
        assertThat(io.take(LARGE).remaining()).isEqualTo(LARGE);
    }

    private static WeakReference<ByteBuffer> readOnce(BlockIo io) {
        ByteBuffer buffer = io.take(LARGE);
        io.giveBack(buffer);
        return new WeakReference<>(buffer);
    }

    private static void pause(BlockIo io) {
        for (int tick = 0; tick < 60; tick++) {
            io.tick();
        }
    }
}
