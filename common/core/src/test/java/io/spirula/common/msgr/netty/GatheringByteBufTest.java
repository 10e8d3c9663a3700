package io.spirula.common.msgr.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GatheringByteBufTest {
    @Test
    void theRangesAreReadInOrderAndRetainedUntilTheLastPartIsReleased() {
        byte[] data = new byte[3000];
        new Random(1).nextBytes(data);
        AtomicInteger givenBack = new AtomicInteger();
        Bytes pooled = PooledBuffer.wrap(
                ByteBuffer.allocateDirect(data.length).put(data).flip(), null, givenBack::incrementAndGet);
        Bytes scattered = ScatteredBytes.of(
                data.length,
                List.of(pooled, Bytes.wrap(data)),
                place -> IntStream.range(0, 600).forEach(i -> place.at(i == 500 ? 1 : 0, 5 * i, 5)));
        List<ByteBuf> parts = new ArrayList<>();

        GatheringByteBuf.split(
                scattered,
                parts::add,
                (view, from, length) -> parts.add(Unpooled.wrappedBuffer(view.slice(from, length))));

        assertThat(parts).extracting(ByteBuf::nioBufferCount).containsExactly(256, 244, 1, 99);
        ByteBuf sent = Unpooled.buffer();
        for (ByteBuf part : parts) {
            assertThat(givenBack).hasValue(0);
            sent.writeInt(part.readInt());
            while (part.isReadable()) {
                sent.writeBytes(part, Math.min(13, part.readableBytes()));
            }
            part.release();
        }
        assertThat(sent).isEqualTo(Unpooled.wrappedBuffer(data));
        assertThat(givenBack).hasValue(1);
    }
}
