package io.spirula.erasure;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Multiplies a GF(2^8) matrix by chunks with SIMD instructions. Rows of ones are computed by XOR alone; the other rows
 * two at a time, from two source chunks at a time.
 */
final class SimdMatrixMultiplier implements ChunkArithmetic.MatrixMultiplier {
    /** The number of bytes of each chunk processed at a time, so that they stay in the L1 cache. */
    private static final int BLOCK = 4096;

    private final int[] sums;
    private final int[] others;
    /**
     * The nibble lookup tables for the matrix rows that are not all ones, by pair of rows and pair of source chunks.
     */
    private final byte[][][] tables;

    /**
     * The fallback without the Vector API, for matrix rows of ones (plain XOR) and for the tail of a chunk that does
     * not fill a SIMD vector.
     */
    private final ScalarMatrixMultiplier withLongs;

    SimdMatrixMultiplier(GaloisMatrix matrix) {
        this.withLongs = new ScalarMatrixMultiplier(matrix);
        this.sums = IntStream.range(0, matrix.rows())
                .filter(row -> isSum(matrix, row))
                .toArray();
        this.others = IntStream.range(0, matrix.rows())
                .filter(row -> !isSum(matrix, row))
                .toArray();
        this.tables = IntStream.iterate(0, i -> i < others.length, i -> i + 2)
                .mapToObj(i -> tables(matrix, Arrays.copyOfRange(others, i, Math.min(i + 2, others.length))))
                .toArray(byte[][][]::new);
    }

    /**
     * Returns the nibble lookup tables of the given matrix rows, for each pair of source chunks. If the number of
     * sources is odd, the first one is not paired.
     */
    private static byte[][] tables(GaloisMatrix matrix, int[] rows) {
        int odd = matrix.columns() % 2;
        return IntStream.iterate(-odd, first -> first < matrix.columns(), first -> first + 2)
                .mapToObj(first -> Arrays.stream(rows)
                        .flatMap(row ->
                                IntStream.range(Math.max(0, first), first + 2).map(column -> matrix.get(row, column)))
                        .toArray())
                .map(factors -> SimdGaloisKernels.tables(matrix.field(), factors))
                .toArray(byte[][]::new);
    }

    private static boolean isSum(GaloisMatrix matrix, int row) {
        return IntStream.range(0, matrix.columns()).allMatch(column -> matrix.get(row, column) == 1);
    }

    @Override
    public void apply(byte[][] sources, byte[][] targets, int length) {
        int whole = length - length % SimdGaloisKernels.STEP;
        if (sources.length == 1) {
            // One source is read once for most codes, so blocks would gain nothing.
            applyToBlock(sources, targets, 0, whole);
        } else {
            for (int from = 0; from < whole; from += BLOCK) {
                applyToBlock(sources, targets, from, Math.min(from + BLOCK, whole));
            }
        }
        withLongs.apply(sources, targets, whole, length);
    }

    private void applyToBlock(byte[][] sources, byte[][] targets, int from, int to) {
        if (sums.length == 1 && others.length == 1) {
            multiplyAndSum(tables[0], sources, targets[sums[0]], targets[others[0]], from, to);
            return;
        }
        if (sums.length == 1 && others.length == 2 && sources.length == 1) {
            SimdGaloisKernels.setBothWithSum(
                    targets[sums[0]], targets[others[0]], targets[others[1]], sources[0], tables[0][0], from, to);
            return;
        }
        for (int row : sums) {
            withLongs.computeRow(row, sources, targets[row], from, to);
        }
        for (int i = 0; i + 1 < others.length; i += 2) {
            multiply(tables[i / 2], sources, targets[others[i]], targets[others[i + 1]], from, to);
        }
        if (others.length % 2 == 1) {
            multiply(tables[others.length / 2], sources, targets[others[others.length - 1]], from, to);
        }
    }

    /**
     * Computes both coding chunks of a code with m = 2 in one pass: {@code sum} is the XOR of the sources,
     * {@code target} their linear combination.
     */
    private static void multiplyAndSum(byte[][] tables, byte[][] sources, byte[] sum, byte[] target, int from, int to) {
        int odd = sources.length % 2;
        if (odd == 1) {
            SimdGaloisKernels.setWithSum(sum, target, sources[0], tables[0], from, to);
        } else {
            Arrays.fill(sum, from, to, (byte) 0);
            Arrays.fill(target, from, to, (byte) 0);
        }
        for (int i = odd; i < sources.length; i += 2) {
            SimdGaloisKernels.addWithSum(sum, target, sources[i], sources[i + 1], tables[(i + 1) / 2], from, to);
        }
    }

    /** Computes one target chunk as a linear combination of the source chunks, with the factors in {@code tables}. */
    private static void multiply(byte[][] tables, byte[][] sources, byte[] target, int from, int to) {
        int odd = sources.length % 2;
        if (odd == 1) {
            SimdGaloisKernels.set(target, sources[0], tables[0], from, to);
        } else {
            Arrays.fill(target, from, to, (byte) 0);
        }
        for (int i = odd; i < sources.length; i += 2) {
            SimdGaloisKernels.add(target, sources[i], sources[i + 1], tables[(i + 1) / 2], from, to);
        }
    }

    /**
     * Computes two target chunks in one pass, each a linear combination of the source chunks with the factors in
     * {@code tables}.
     */
    private static void multiply(byte[][] tables, byte[][] sources, byte[] x, byte[] y, int from, int to) {
        int odd = sources.length % 2;
        if (odd == 1) {
            SimdGaloisKernels.setBoth(x, y, sources[0], tables[0], from, to);
        } else {
            Arrays.fill(x, from, to, (byte) 0);
            Arrays.fill(y, from, to, (byte) 0);
        }
        for (int i = odd; i < sources.length; i += 2) {
            SimdGaloisKernels.addToBoth(x, y, sources[i], sources[i + 1], tables[(i + 1) / 2], from, to);
        }
    }
}
