package io.spirula.common.msgr;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.ConnectionMode;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyServer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the messenger with invalid bytes: the link must close, memory must stay limited, and nothing else may happen.
 */
class HostileBytesTest {
    private static final Bytes BANNER =
            new Encoder().raw(Bytes.of("ceph v2\n")).u16(16).u64(1).u64(0).toBytes();

    private final Random random = new Random(3);
    private final VirtualReactor reactor = new VirtualReactor();
    private final VirtualNetwork network = new VirtualNetwork(reactor, random);
    private final TestPeer victim = victim();

    private TestPeer victim() {
        CryptoKey key = CryptoKey.generate(random, reactor.clock().now());
        KeyServer keys = new KeyServer(name -> new EntityAuth(key, Map.of("mon", "allow *")), random, reactor.clock());
        return new TestPeer(
                0,
                reactor,
                network,
                AuthSettings.none(EntityType.MON),
                keys,
                MessengerOptions.of(ConnectionPolicy.STATELESS_SERVER),
                random);
    }

    /** Sends bytes to the messenger under test. Returns whether it closed the link within the handshake timeout. */
    private boolean endsAfter(byte[] bytes) {
        boolean[] ended = new boolean[1];
        network.transport().connect(victim.address, sender(bytes, ended));
        reactor.run(Duration.ofSeconds(11));
        return ended[0];
    }

    private static Transport.LinkHandler sender(byte[] bytes, boolean[] ended) {
        return new Transport.LinkHandler() {
            @Override
            public void connected(Transport.ByteStreamConnection link) {
                link.write(bytes, 0, bytes.length);
                link.flush();
            }

            @Override
            public void received(Transport.ByteSource source) {
                source.read(new byte[source.available()], 0, source.available());
            }

            @Override
            public void writable() {}

            @Override
            public void closed(String reason, boolean refused) {
                ended[0] = true;
            }
        };
    }

    @Test
    void randomBytesEndTheLink() {
        for (int i = 0; i < 300; i++) {
            byte[] noise = new byte[random.nextInt(5000)];
            random.nextBytes(noise);
            assertThat(endsAfter(noise)).isTrue();
        }
    }

    @Test
    void framesOfNonsenseBehindAGoodBannerEndTheLink() {
        for (int i = 0; i < 500; i++) {
            byte[] body = new byte[random.nextInt(300)];
            random.nextBytes(body);
            Recording out = new Recording();
            out.write(BANNER.toArray(), 0, BANNER.size());
            FrameWriter writer = new FrameWriter(out);
            if (i % 2 == 0) {
                writer.control(FrameTag.HELLO, new ControlFrames.Hello(EntityType.CLIENT, EntityAddr.NONE).encode());
            }
            writer.control(random.nextInt(25), Bytes.wrap(body));
            assertThat(endsAfter(out.bytes())).isTrue();
        }
    }

    @Test
    void aPeerOfMsgr1IsRefused() {
        assertThat(endsAfter(
                        Bytes.of("ceph v027................................").toArray()))
                .isTrue();
    }

    @Test
    void aPeerWithoutRevision1IsRefused() {
        assertThat(endsAfter(new Encoder()
                        .raw(Bytes.of("ceph v2\n"))
                        .u16(16)
                        .u64(0)
                        .u64(0)
                        .toBytes()
                        .toArray()))
                .isTrue();
    }

    @Test
    void silenceEndsWithTheDeadline() {
        assertThat(endsAfter(new byte[0])).isTrue();
        assertThat(endsAfter(BANNER.toArray())).isTrue();
    }

    @Test
    void aLongSegmentIsRefusedBeforeItIsAllocated() {
        FrameReader reader = new FrameReader(1000, needed -> true);
        byte[] preamble = preamble(FrameTag.HELLO, 1_000_000_000);
        assertThatThrownBy(() -> reader.advance(source(preamble)))
                .isInstanceOf(MalformedInput.class)
                .hasMessageContaining("at most 1000");
    }

    @Test
    void aMessageBeforeTheSessionIsRefused() {
        FrameReader reader = new FrameReader(1000, needed -> true);
        assertThatThrownBy(() -> reader.advance(source(preamble(FrameTag.MESSAGE, 41))))
                .isInstanceOf(MalformedInput.class);
    }

    @Test
    void everyFlippedBitOfAFrameIsNoticed() {
        Recording out = new Recording();
        byte[] data = new byte[300];
        random.nextBytes(data);
        new FrameWriter(out)
                .message(
                        RawMessage.of(42, Bytes.of("the front"), Bytes.wrap(data))
                                .payload(),
                        7,
                        3);
        byte[] good = out.bytes();
        assertThat(read(good)).isTrue();
        for (int bit = 0; bit < good.length * 8; bit++) {
            byte[] bad = good.clone();
            bad[bit / 8] ^= (byte) (1 << bit % 8);
            boolean late = bit / 8 == good.length - FrameWriter.CRC_EPILOGUE_BYTES;
            boolean unusedCrc = false;
            try {
                // The upper half of the late status is unused, and so is the checksum of a missing segment.
                unusedCrc = read(bad);
            } catch (MalformedInput expected) {
                continue;
            }
            assertThat(unusedCrc && late && bit % 8 >= 4).as("bit %d", bit).isTrue();
        }
    }

    private static boolean read(byte[] bytes) {
        FrameReader reader = new FrameReader(1000, needed -> true);
        reader.allowMessages(1000, 1000);
        return reader.advance(source(bytes));
    }

    private static byte[] preamble(int tag, int length) {
        Encoder out = new Encoder().u8(tag).u8(1).u32(length).u16(8).zeros(18).zeros(2);
        return out.u32(io.spirula.common.encoding.Crc32c.of(0, out.toBytes().toArray(), 0, 28))
                .toBytes()
                .toArray();
    }

    static Transport.ByteSource source(byte[] bytes) {
        return new Transport.ByteSource() {
            private int at;

            @Override
            public int available() {
                return bytes.length - at;
            }

            @Override
            public void read(byte[] target, int to, int count) {
                System.arraycopy(bytes, at, target, to, count);
                at += count;
            }
        };
    }

    /** A link that only records the written bytes. */
    static final class Recording implements Transport.ByteStreamConnection {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        byte[] bytes() {
            return out.toByteArray();
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            out.write(bytes, from, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void setReading(boolean on) {}

        @Override
        public EntityAddr localAddress() {
            return EntityAddr.NONE;
        }

        @Override
        public EntityAddr remoteAddress() {
            return EntityAddr.NONE;
        }
    }

    @ParameterizedTest
    @CsvSource({"CRC, true", "SECURE, false"})
    void aClientTakesOnlyAModeThatItHasOffered(ConnectionMode offered, boolean continues) {
        List<ConnectionMode> modes = List.of(offered);
        TestPeer client = new TestPeer(
                1,
                reactor,
                network,
                AuthSettings.none(EntityType.MON).withMonModes(modes, modes, modes),
                new KeyServer(name -> null, random, reactor.clock()),
                MessengerOptions.client(),
                random);
        Recording out = new Recording();
        out.write(BANNER.toArray(), 0, BANNER.size());
        FrameWriter writer = new FrameWriter(out);
        writer.control(FrameTag.HELLO, new ControlFrames.Hello(EntityType.MON, client.address).encode());
        writer.control(
                FrameTag.AUTH_DONE, new ControlFrames.AuthDone(1, ConnectionMode.CRC.code(), Bytes.EMPTY).encode());
        boolean[] ended = new boolean[1];
        EntityAddr server =
                network.transport().bind(EntityAddr.msgr2("127.0.0.1", 7100, 0), () -> sender(out.bytes(), ended));
        client.messenger.connect(EntityType.MON, EntityAddrs.of(server));
        reactor.run(Duration.ofSeconds(1));
        assertThat(ended[0]).isEqualTo(!continues);
    }
}
