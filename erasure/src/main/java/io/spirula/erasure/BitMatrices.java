package io.spirula.erasure;

import java.util.function.IntBinaryOperator;

/**
 * Creates the coding bit matrices of jerasure's XOR-based techniques, such as liberation. A matrix has w rows for each
 * coding chunk and w columns for each data chunk. Except with {@link #of}, the first coding chunk is the XOR of the
 * data chunks. Source: liberation.c of jerasure.
 */
final class BitMatrices {
    private static final GaloisField BITS = new GaloisField(1);

    /** The liber8tion bit matrix: for each data chunk, the column of the 1 bit in each of the rows 0 to 7. */
    private static final String[] LIBER8TION = {
        "01234567", "73026154", "62407315", "25760341", "56172430", "12345670", "30651742", "47153206"
    };

    /**
     * The row and column of the one extra 1 bit that the liber8tion bit matrix has for each data chunk but the first.
     */
    private static final String[] LIBER8TION_MORE = {"", "47", "13", "54", "20", "72", "65", "31"};

    private BitMatrices() {}

    /** Converts a matrix over GF(2^w) to the equivalent bit matrix. jerasure: jerasure_matrix_to_bitmatrix. */
    static GaloisMatrix of(GaloisMatrix matrix) {
        GaloisField field = matrix.field();
        int w = field.bits();
        // Column x of the square for an element has the bits of its product with 2^x.
        IntBinaryOperator bit = (r, c) -> field.multiply(matrix.get(r / w, c / w), 1 << c % w) >>> r % w & 1;
        return GaloisMatrix.of(BITS, matrix.rows() * w, matrix.columns() * w, bit);
    }

    static GaloisMatrix liberation(int dataChunks, int codingChunks, int w) {
        GaloisMatrix matrix = parity(dataChunks, codingChunks, w);
        for (int chunk = 0; codingChunks > 1 && chunk < dataChunks; chunk++) {
            for (int i = 0; i < w; i++) {
                matrix.set(w + i, chunk * w + (chunk + i) % w, 1);
            }
            if (chunk > 0) {
                int row = chunk * ((w - 1) / 2) % w;
                matrix.set(w + row, chunk * w + (row + chunk - 1) % w, 1);
            }
        }
        return matrix;
    }

    static GaloisMatrix blaumRoth(int dataChunks, int codingChunks, int w) {
        GaloisMatrix matrix = parity(dataChunks, codingChunks, w);
        int p = w + 1;
        for (int chunk = 0; codingChunks > 1 && chunk < dataChunks; chunk++) {
            for (int row = 1; row <= w; row++) {
                if (row + chunk == p) {
                    int half = chunk % 2 == 0 ? chunk / 2 : p / 2 + 1 + chunk / 2;
                    matrix.set(w + row - 1, chunk * w + chunk - 1, 1);
                    matrix.set(w + row - 1, chunk * w + half - 1, 1);
                } else {
                    matrix.set(w + row - 1, chunk * w + (row + chunk) % p - 1, 1);
                }
            }
        }
        return matrix;
    }

    static GaloisMatrix liber8tion(int dataChunks) {
        int w = 8;
        GaloisMatrix matrix = parity(dataChunks, 2, w);
        for (int chunk = 0; chunk < dataChunks; chunk++) {
            for (int row = 0; row < w; row++) {
                matrix.set(w + row, chunk * w + LIBER8TION[chunk].charAt(row) - '0', 1);
            }
            String more = LIBER8TION_MORE[chunk];
            if (!more.isEmpty()) {
                matrix.set(w + more.charAt(0) - '0', chunk * w + more.charAt(1) - '0', 1);
            }
        }
        return matrix;
    }

    /**
     * Returns a bit matrix that computes the first coding chunk as the XOR of the data chunks. The rows of the other
     * coding chunks are zero.
     */
    private static GaloisMatrix parity(int dataChunks, int codingChunks, int w) {
        return GaloisMatrix.of(BITS, codingChunks * w, dataChunks * w, (r, c) -> r == c % w ? 1 : 0);
    }
}
