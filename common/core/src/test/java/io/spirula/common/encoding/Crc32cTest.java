package io.spirula.common.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class Crc32cTest {
    @Test
    void cephsOwnTestVectorsHold() { // These values are from Ceph's test/common/test_crc32c.cc.
        byte[] foo = "foo bar baz".getBytes(StandardCharsets.US_ASCII);
        byte[] whiz = "whiz bang boom".getBytes(StandardCharsets.US_ASCII);
        assertThat(Crc32c.of(0, foo, 0, foo.length)).isEqualTo((int) 4119623852L);
        assertThat(Crc32c.of(1234, foo, 0, foo.length)).isEqualTo(881700046);
        assertThat(Crc32c.of(0, whiz, 0, whiz.length)).isEqualTo((int) 2360230088L);
        assertThat(Crc32c.of(5678, whiz, 0, whiz.length)).isEqualTo((int) 3743019208L);
    }

    @Test
    void anySeedAgreesWithTheDefinition() {
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 200; i++) {
            byte[] data = new byte[random.nextInt(300)];
            random.nextBytes(data);
            int seed = random.nextInt();
            assertThat(Crc32c.of(seed, data, 0, data.length)).isEqualTo(bitwise(seed, data));
        }
    }

    @Test
    void twoRunsCombineToTheWhole() {
        SplittableRandom random = new SplittableRandom(8);
        byte[] data = new byte[10_000];
        random.nextBytes(data);
        int first = Crc32c.of(-1, data, 0, 3_333);
        int second = Crc32c.of(0, data, 3_333, data.length - 3_333);
        assertThat(Crc32c.zeros(first, data.length - 3_333) ^ second).isEqualTo(Crc32c.of(-1, data, 0, data.length));
    }

    @Test
    void checksumsThatAreRememberedAreThoseOfTheBytes() {
        SplittableRandom random = new SplittableRandom(9);
        byte[] data = new byte[9 * Bytes.CRC_BLOCK_BYTES + 1234];
        random.nextBytes(data);
        Bytes whole = Bytes.wrap(data);
        assertRight(whole, -1);
        assertRight(Bytes.wrap(data, whole.sums()), 17);
        for (int i = 0; i < 300; i++) {
            int from = random.nextInt(9) * Bytes.CRC_BLOCK_BYTES + (random.nextInt(3) == 0 ? random.nextInt(1000) : 0);
            int rest = data.length - from;
            int length = random.nextBoolean()
                    ? Math.min(rest, random.nextInt(9) * Bytes.CRC_BLOCK_BYTES)
                    : random.nextInt(rest);
            Bytes slice = whole.slice(from, random.nextInt(4) == 0 ? rest : length);
            assertRight(slice, random.nextInt());
            int half = slice.size() / Bytes.CRC_BLOCK_BYTES / 2 * Bytes.CRC_BLOCK_BYTES;
            assertRight(slice.slice(half, slice.size() - half), -1);
        }
    }

    private static void assertRight(Bytes bytes, int seed) {
        byte[] copy = bytes.toArray();
        assertThat(bytes.crc32c(seed)).isEqualTo(Crc32c.of(seed, copy, 0, copy.length));
        assertThat(bytes.sums()).isEqualTo(Bytes.copyOf(copy).sums());
    }

    private static int bitwise(int seed, byte[] data) {
        int crc = seed;
        for (byte b : data) {
            crc ^= b & 255;
            for (int k = 0; k < 8; k++) {
                crc = (crc & 1) != 0 ? crc >>> 1 ^ 0x82F63B78 : crc >>> 1;
            }
        }
        return crc;
    }
}
