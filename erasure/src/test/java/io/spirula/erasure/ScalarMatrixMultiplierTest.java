package io.spirula.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScalarMatrixMultiplierTest {
    @ParameterizedTest
    @ValueSource(ints = {8, 16, 32})
    void eachWordIsTheSumOfTheFieldsProducts(int bits) {
        GaloisField field = new GaloisField(bits);
        Random random = new Random(bits);
        for (int i = 0; i < 60; i++) {
            GaloisMatrix matrix = matrix(field, random);
            int length = ChunkArithmetic.WORDS_PIECE * random.nextInt(400);
            byte[][] sources = new byte[matrix.columns()][length];
            byte[][] targets = new byte[matrix.rows()][length];
            Arrays.stream(sources).forEach(random::nextBytes);
            Arrays.stream(targets).forEach(random::nextBytes);

            new ScalarMatrixMultiplier(matrix).apply(sources, targets, length);

            for (int row = 0; row < targets.length; row++) {
                assertThat(targets[row]).isEqualTo(wordByWord(matrix, row, sources));
            }
        }
    }

    /** Returns a matrix whose rows have factors of different lengths, down to rows of zeros. */
    private static GaloisMatrix matrix(GaloisField field, Random random) {
        GaloisMatrix matrix = new GaloisMatrix(field, 1 + random.nextInt(3), 1 + random.nextInt(11));
        for (int row = 0; row < matrix.rows(); row++) {
            int bits = new int[] {0, 1, 3, field.bits(), field.bits()}[random.nextInt(5)];
            for (int column = 0; column < matrix.columns(); column++) {
                matrix.set(row, column, (int) random.nextLong(1L << bits));
            }
        }
        return matrix;
    }

    private static byte[] wordByWord(GaloisMatrix matrix, int row, byte[][] sources) {
        int size = matrix.field().bits() / Byte.SIZE;
        byte[] target = new byte[sources[0].length];
        for (int column = 0; column < sources.length; column++) {
            for (int at = 0; at < target.length; at += size) {
                int word = 0;
                for (int i = 0; i < size; i++) {
                    word |= (sources[column][at + i] & 0xff) << Byte.SIZE * i;
                }
                int product = matrix.field().multiply(word, matrix.get(row, column));
                for (int i = 0; i < size; i++) {
                    target[at + i] ^= (byte) (product >>> Byte.SIZE * i);
                }
            }
        }
        return target;
    }
}
