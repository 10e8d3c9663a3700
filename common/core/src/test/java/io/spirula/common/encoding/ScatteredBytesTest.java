package io.spirula.common.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScatteredBytesTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 1000, 4096, Bytes.CRC_BLOCK_BYTES, 40_000})
    void checksumsAndVisitsDoNotJoinThePieces(int piece) {
        byte[] data = new byte[100_001];
        new Random(piece).nextBytes(data);
        Bytes scattered = ScatteredBytes.of(data.length, List.of(Bytes.wrap(data)), place -> {
            for (int at = 0; at < data.length; at += piece) {
                place.at(0, at, Math.min(piece, data.length - at));
            }
        });

        assertThat(scattered.crc32c(7)).isEqualTo(Crc32c.of(7, data, 0, data.length));
        List<Bytes> visited = new ArrayList<>();
        ScatteredBytes.visit(
                scattered,
                (view, from, length) -> visited.add(Bytes.wrap(view.array(), view.arrayOffset() + from, length)));
        assertThat(visited).hasSize(Math.ceilDiv(data.length, piece));
        assertThat(Bytes.concat(visited)).isEqualTo(Bytes.wrap(data));
        assertThat(scattered).isEqualTo(Bytes.wrap(data));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 4096})
    void theChecksumOfAConcatenationComesFromTheKnownChecksumsOfItsParts(int headerBytes) {
        byte[] data = new byte[100_001];
        new Random(1).nextBytes(data);
        Bytes header = Bytes.wrap(data, 0, headerBytes);
        int expected = Bytes.concat(List.of(header, Bytes.wrap(data))).crc32c(7);

        // The array has other contents, so a checksum that reads it again is wrong.
        Bytes summed = Bytes.wrap(new byte[data.length], Bytes.wrap(data).sums());

        assertThat(ScatteredBytes.join(List.of(header, summed)).crc32c(7)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(ints = {1000, 4096, 8192, 20_480})
    void piecesOfALentBufferInAnotherOrderHaveTheRightChecksums(int piece) {
        byte[] data = new byte[4096 + 20 * piece + 7];
        new Random(piece).nextBytes(data);
        Bytes lent = PooledBuffer.wrap(
                ByteBuffer.allocateDirect(data.length).put(data).flip(), null, () -> {});
        ScatteredBytes.RangeEnumerator backwards = place -> {
            for (int i = 19; i >= 0; i--) {
                place.at(0, i * piece, piece);
            }
        };
        Bytes scattered = ScatteredBytes.of(20 * piece, List.of(lent.slice(4096, 20 * piece)), backwards);
        byte[] expected = ScatteredBytes.of(20 * piece, List.of(Bytes.wrap(data, 4096, 20 * piece)), backwards)
                .toArray();

        assertThat(lent.crc32c(7)).isEqualTo(Crc32c.of(7, data, 0, data.length));
        assertThat(scattered.crc32c(7)).isEqualTo(Crc32c.of(7, expected, 0, expected.length));
        Bytes gathered = PooledBuffer.wrap(ByteBuffer.allocateDirect(scattered.size()), scattered.sums(), () -> {});
        ScatteredBytes.gather(scattered, PooledBuffer.view(gathered));
        assertThat(PooledBuffer.isPooled(scattered)).isTrue();
        assertThat(gathered.sums()).isEqualTo(Bytes.wrap(expected).sums());
        assertThat(gathered).isEqualTo(Bytes.wrap(expected));
    }

    @Test
    void slicesOfNestedListsHaveTheRightBytesAndChecksumsWithoutAConcatenation() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            int grain = round % 2 == 0 ? 1 : 4096;
            byte[] data = new byte[16 * 4096];
            random.nextBytes(data);
            Bytes expected = Bytes.wrap(data);
            Bytes actual = PooledBuffer.wrap(
                    ByteBuffer.allocateDirect(data.length).put(data).flip(), null, () -> {});
            for (int depth = 0; depth < 3; depth++) {
                int cut = random.nextInt(actual.size() / grain) * grain;
                int rest = actual.size() - cut;
                int size = actual.size() - 2 * grain;
                expected = Bytes.concat(List.of(expected.slice(cut, rest), expected.slice(0, cut)))
                        .slice(grain, size);
                actual = ScatteredBytes.join(List.of(actual.slice(cut, rest), actual.slice(0, cut)))
                        .slice(grain, size);
            }

            assertThat(actual.crc32c(7)).isEqualTo(expected.crc32c(7));
            assertThat(actual.sums()).isEqualTo(expected.sums());
            ScatteredBytes.visit(
                    actual, (view, from, length) -> assertThat(view.isDirect()).isTrue());
            assertThat(actual).isEqualTo(expected);
        }
    }

    @Test
    void theChecksumsOfASourceAreCarriedAlongInsteadOfComputedAgain() {
        Bytes source = PooledBuffer.wrap(ByteBuffer.allocateDirect(3 * 4096), new int[] {1, 2, 3}, () -> {});
        Bytes rotated = ScatteredBytes.of(source.size(), List.of(source), place -> {
            place.at(0, 4096, 8192);
            place.at(0, 0, 4096);
        });

        assertThat(rotated.slice(4096, 8192).sums()).containsExactly(3, 1);
    }
}
