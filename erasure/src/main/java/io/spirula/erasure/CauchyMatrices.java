package io.spirula.erasure;

import static java.util.Comparator.comparingInt;

import java.util.stream.IntStream;

/** The matrices of jerasure's techniques {@code cauchy_orig} and {@code cauchy_good}. Source: cauchy.c of jerasure. */
final class CauchyMatrices {
    /** The largest word size w for which jerasure has a table of the elements of GF(2^w) that need the fewest XORs. */
    private static final int LARGEST_TABLE = 11;

    private CauchyMatrices() {}

    static GaloisMatrix original(GaloisField field, int dataChunks, int codingChunks) {
        return GaloisMatrix.of(field, codingChunks, dataChunks, (r, c) -> field.inverse(r ^ codingChunks + c));
    }

    /** Returns the matrix of {@code cauchy_good}, which needs fewer XORs than that of {@code cauchy_orig}. */
    static GaloisMatrix good(GaloisField field, int dataChunks, int codingChunks) {
        if (codingChunks == 2 && field.bits() <= LARGEST_TABLE) {
            return cheapest(field, dataChunks);
        }
        GaloisMatrix matrix = original(field, dataChunks, codingChunks);
        for (int c = 0; c < dataChunks; c++) {
            matrix.multiplyColumn(c, field.inverse(matrix.get(0, c)));
        }
        for (int r = 1; r < codingChunks; r++) {
            matrix.multiplyRow(r, cheapestFactor(matrix, r));
        }
        return matrix;
    }

    /**
     * Returns the {@code cauchy_good} matrix for m = 2: a row of ones, and a row of the field elements that need the
     * fewest XORs.
     */
    private static GaloisMatrix cheapest(GaloisField field, int dataChunks) {
        int[] elements = IntStream.range(1, 1 << field.bits())
                .boxed()
                .sorted(comparingInt(element -> cost(field, element)))
                .limit(dataChunks)
                .mapToInt(Integer::intValue)
                .toArray();
        return GaloisMatrix.of(field, 2, dataChunks, (r, c) -> r == 0 ? 1 : elements[c]);
    }

    /**
     * Returns the factor by which to multiply a row so that it needs the fewest XORs. The candidates are 1 and the
     * inverses of the row's elements.
     */
    private static int cheapestFactor(GaloisMatrix matrix, int row) {
        int best = 1;
        int lowest = cost(matrix, row, 1);
        for (int c = 0; c < matrix.columns(); c++) {
            int factor = matrix.field().inverse(matrix.get(row, c));
            int cost = cost(matrix, row, factor);
            if (cost < lowest) {
                lowest = cost;
                best = factor;
            }
        }
        return best;
    }

    private static int cost(GaloisMatrix matrix, int row, int factor) {
        return IntStream.range(0, matrix.columns())
                .map(c -> cost(matrix.field(), matrix.field().multiply(matrix.get(row, c), factor)))
                .sum();
    }

    /** Returns the XOR cost of a field element: the number of ones in its w x w bit matrix. */
    private static int cost(GaloisField field, int element) {
        int ones = 0;
        int column = element;
        for (int i = 0; i < field.bits(); i++) {
            ones += Integer.bitCount(column);
            column = field.twice(column);
        }
        return ones;
    }
}
