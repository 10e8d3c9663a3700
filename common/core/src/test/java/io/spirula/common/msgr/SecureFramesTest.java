package io.spirula.common.msgr;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.message.Payload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecureFramesTest {
    private static final Bytes SECRET = Bytes.of("a key of 16 byte" + "first nonce." + "second nonce");
    private final DataBufferPool pool = DataBufferPool.of(16 << 20);

    private final Random random = new Random(1);
    private final ByteBuffer wire = ByteBuffer.allocate(300_000);
    private final FrameReader reader = new FrameReader(1000, needed -> true);
    private final FrameWriter writer = new FrameWriter((bytes, from, length) -> {
        assertThat(bytes.length).isLessThan(33 << 10);
        wire.put(bytes, from, length);
    });

    SecureFramesTest() {
        writer.encryptWith(FrameCipher.sending(SECRET, true));
        reader.decryptWith(FrameCipher.receiving(SECRET, false));
        reader.allowMessages(1 << 20, 1 << 20);
        reader.receiveDataInto(pool);
    }

    private Bytes random(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private void send(Bytes front, Bytes middle, Bytes data) {
        wire.clear();
        writer.message(new Payload(1, 1, 1, 1, 1, 1, front, middle, data), 1, 0);
    }

    /** Delivers the frame in small steps, of which only the last must complete it. */
    private void receive() {
        int end = wire.position();
        wire.limit(0);
        Transport.ByteSource source = new Transport.ByteSource() {
            @Override
            public int available() {
                return wire.remaining();
            }

            @Override
            public void read(byte[] target, int at, int count) {
                wire.get(target, at, count);
            }
        };
        while (wire.limit() < end) {
            wire.limit(Math.min(end, wire.limit() + 1 + random.nextInt(40)));
            assertThat(reader.advance(source)).isEqualTo(wire.limit() == end);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 65536", "17, 0, 65537", "0, 5, 40015", "40001, 33, 100001"})
    void largeDataIsReceivedAndForwardedOffTheHeap(int frontBytes, int middleBytes, int dataBytes) {
        Bytes front = random(frontBytes);
        Bytes middle = random(middleBytes);
        Bytes data = random(dataBytes);
        send(front, middle, ScatteredBytes.join(List.of(data.slice(0, 7), data.slice(7, dataBytes - 7))));
        receive();
        Bytes received = reader.segment(3);
        PooledBuffer.retain(received);
        send(reader.segment(1), reader.segment(2), received);
        receive();

        assertThat(PooledBuffer.view(received).isDirect()).isTrue();
        assertThat(reader.segment(3).crc32c(-1)).isEqualTo(data.crc32c(-1));
        assertThat(List.of(reader.segment(1), reader.segment(2), reader.segment(3)))
                .containsExactly(front, middle, data);
    }

    /** The distances from the end hit the tag, the epilogue, the padding, the data and the front. */
    @ParameterizedTest
    @ValueSource(ints = {1, 20, 35, 1000, 40_060})
    void aFrameWithAChangedBitIsRefused(int distance) {
        send(random(64), Bytes.EMPTY, random(40_001));
        wire.array()[wire.position() - distance] ^= 1;
        assertThatThrownBy(this::receive).isInstanceOf(MalformedInput.class).hasMessageContaining("does not decrypt");
        reader.abandon();
        assertThat(pool.usedBytes()).isZero();
    }
}
