package io.spirula.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.spirula.it.support.Tier;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The build runs these tests with the module {@code jdk.incubator.vector}. */
@Tag(Tier.CI)
class SimdMatrixMultiplierTest {
    private static final GaloisField FIELD = new GaloisField(8);
    private static final int CHUNK = 1 << 16;
    /** The time within which the JVM must have compiled the kernels. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @Test
    void vectorsAreUsedIfTheirModuleIsPresent() {
        assertThat(ChunkArithmetic.ofWords(FIELD).by(GaloisMatrix.identity(FIELD, 2)))
                .isInstanceOf(SimdMatrixMultiplier.class);
    }

    @Test
    void productsAreThoseOfTheMultiplicationWithLongs() {
        Random random = new Random(1);
        for (int i = 0; i < 300; i++) {
            GaloisMatrix matrix = matrix(random, 1 + random.nextInt(6), 1 + random.nextInt(11));
            int length = ChunkArithmetic.WORDS_PIECE * random.nextInt(600);
            byte[][] sources = chunks(random, matrix.columns(), length);
            byte[][] targets = chunks(random, matrix.rows(), length);
            byte[][] expected = chunks(random, matrix.rows(), length);

            new SimdMatrixMultiplier(matrix).apply(sources, targets, length);

            new ScalarMatrixMultiplier(matrix).apply(sources, expected, length);
            assertThat(targets).isDeepEqualTo(expected);
        }
    }

    /** Returns a matrix some of whose rows are ones. */
    private static GaloisMatrix matrix(Random random, int rows, int columns) {
        GaloisMatrix matrix = new GaloisMatrix(FIELD, rows, columns);
        for (int r = 0; r < rows; r++) {
            boolean isSum = random.nextInt(3) == 0;
            for (int c = 0; c < columns; c++) {
                matrix.set(r, c, isSum ? 1 : random.nextInt(256));
            }
        }
        return matrix;
    }

    private static byte[][] chunks(Random random, int count, int length) {
        byte[][] chunks = new byte[count][length];
        Arrays.stream(chunks).forEach(random::nextBytes);
        return chunks;
    }

    /**
     * Vectors are objects, which the JVM's compiler has to eliminate. Where it fails, each call allocates megabytes,
     * and is a hundred times slower.
     */
    @ParameterizedTest
    @CsvSource({"4, 2", "3, 2", "8, 3", "9, 4"})
    void compiledKernelsAllocateNothing(int dataChunks, int codingChunks) {
        GaloisMatrix matrix = CodingMatrices.vandermonde(FIELD, dataChunks, codingChunks);
        assertThat(allocated(matrix)).isLessThan(CHUNK);
        assertThat(allocated(matrix.columns(1, 1))).isLessThan(CHUNK);
    }

    /** Returns how many bytes 100 calls allocate once the kernels are compiled. */
    private static long allocated(GaloisMatrix matrix) {
        byte[][] sources = new byte[matrix.columns()][CHUNK];
        byte[][] targets = new byte[matrix.rows()][CHUNK];
        SimdMatrixMultiplier multiplication = new SimdMatrixMultiplier(matrix);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = Long.MAX_VALUE;
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (allocated >= CHUNK && System.nanoTime() < deadline) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 100; i++) {
                multiplication.apply(sources, targets, CHUNK);
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        return allocated;
    }
}
