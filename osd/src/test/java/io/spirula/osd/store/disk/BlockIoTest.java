package io.spirula.osd.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.osd.store.simulated.SimulatedDisk;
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
}
