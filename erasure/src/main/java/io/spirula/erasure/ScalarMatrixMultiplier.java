package io.spirula.erasure;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A multiplication by a matrix, of chunks whose little-endian words of 8, 16 or 32 bits are elements of the field of
 * that size. It needs no tables: for each bit of a row's factors, the highest first, it doubles the target and adds the
 * sources whose factors have the bit (Horner's method).
 */
final class ScalarMatrixMultiplier implements ChunkArithmetic.MatrixMultiplier {
    /** The number of bytes of each chunk processed at a time, so that they stay in the L1 cache. */
    private static final int BLOCK = 4096;

    /** The maximum number of source chunks that one loop of {@link ScalarGaloisKernels} adds to the result. */
    private static final int MOST_ADDED = 3;

    /**
     * One step of Horner's method: optionally multiplies the result so far by 2, then adds (XORs) the source chunks in
     * {@code added}.
     */
    private record HornerStep(boolean doubles, int[] added) {}

    /**
     * The plan that computes one target chunk, for one row of the matrix.
     *
     * @param first the source that is the result before the first pass, or -1 if all factors are zero
     */
    private record RowPlan(int first, List<HornerStep> passes) {}

    private final ScalarGaloisKernels kernels;
    private final List<RowPlan> rows;

    ScalarMatrixMultiplier(GaloisMatrix matrix) {
        this.kernels = new ScalarGaloisKernels(matrix.field());
        this.rows = IntStream.range(0, matrix.rows())
                .mapToObj(row -> plan(matrix, row))
                .toList();
    }

    private static RowPlan plan(GaloisMatrix matrix, int row) {
        int first = -1;
        List<HornerStep> passes = new ArrayList<>();
        for (int bit = matrix.field().bits() - 1; bit >= 0; bit--) {
            int[] sources = sourcesWithBit(matrix, row, bit);
            boolean doubles = first >= 0;
            int next = 0;
            if (first < 0 && sources.length > 0) {
                first = sources[next++];
            }
            while (doubles || next < sources.length) {
                int end = Math.min(next + MOST_ADDED, sources.length);
                passes.add(new HornerStep(doubles, Arrays.copyOfRange(sources, next, end)));
                doubles = false;
                next = end;
            }
        }
        return new RowPlan(first, passes);
    }

    private static int[] sourcesWithBit(GaloisMatrix matrix, int row, int bit) {
        return IntStream.range(0, matrix.columns())
                .filter(column -> (matrix.get(row, column) >>> bit & 1) != 0)
                .toArray();
    }

    @Override
    public void apply(byte[][] sources, byte[][] targets, int length) {
        apply(sources, targets, 0, length);
    }

    /** Multiplies the bytes from {@code start} to {@code end} of each chunk. */
    void apply(byte[][] sources, byte[][] targets, int start, int end) {
        for (int from = start; from < end; from += BLOCK) {
            int to = Math.min(from + BLOCK, end);
            for (int i = 0; i < targets.length; i++) {
                computeRow(i, sources, targets[i], from, to);
            }
        }
    }

    /** Computes the bytes {@code from} to {@code to} of the target chunk of one matrix row. */
    void computeRow(int index, byte[][] sources, byte[] target, int from, int to) {
        RowPlan row = rows.get(index);
        if (row.first < 0) {
            Arrays.fill(target, from, to, (byte) 0);
        } else if (row.passes.isEmpty()) {
            System.arraycopy(sources[row.first], from, target, from, to - from);
        }
        for (int i = 0; i < row.passes.size(); i++) {
            HornerStep pass = row.passes.get(i);
            byte[] soFar = i == 0 ? sources[row.first] : target;
            if (pass.doubles) {
                doubleAndAdd(target, soFar, sources, pass.added, from, to);
            } else {
                add(target, soFar, sources, pass.added, from, to);
            }
        }
    }

    private void doubleAndAdd(byte[] target, byte[] soFar, byte[][] all, int[] added, int from, int to) {
        switch (added.length) {
            case 0 -> kernels.twicePlus(target, soFar, from, to);
            case 1 -> kernels.twicePlus(target, soFar, all[added[0]], from, to);
            case 2 -> kernels.twicePlus(target, soFar, all[added[0]], all[added[1]], from, to);
            default -> kernels.twicePlus(target, soFar, all[added[0]], all[added[1]], all[added[2]], from, to);
        }
    }

    private static void add(byte[] target, byte[] soFar, byte[][] all, int[] added, int from, int to) {
        switch (added.length) {
            case 1 -> ScalarGaloisKernels.sum(target, soFar, all[added[0]], from, to);
            case 2 -> ScalarGaloisKernels.sum(target, soFar, all[added[0]], all[added[1]], from, to);
            default -> ScalarGaloisKernels.sum(target, soFar, all[added[0]], all[added[1]], all[added[2]], from, to);
        }
    }
}
