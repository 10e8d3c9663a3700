package io.spirula.erasure;

/**
 * The matrices that compute coding chunks from data chunks: one row for each coding chunk, one column for each data
 * chunk. Sources: reed_sol.c of jerasure, ec_base.c of ISA-L.
 */
final class CodingMatrices {
    private CodingMatrices() {}

    /** Returns the matrix of jerasure's {@code reed_sol_van}. */
    static GaloisMatrix vandermonde(GaloisField field, int dataChunks, int codingChunks) {
        GaloisMatrix all = extendedVandermonde(field, dataChunks + codingChunks, dataChunks);
        for (int i = 1; i < dataChunks; i++) {
            makeUnitRow(all, i);
        }
        GaloisMatrix coding = GaloisMatrix.of(field, codingChunks, dataChunks, (r, c) -> all.get(dataChunks + r, c));
        // The first row and the first column become ones. This keeps every square part of the matrix invertible.
        for (int i = 0; i < dataChunks; i++) {
            coding.multiplyColumn(i, field.inverse(coding.get(0, i)));
        }
        for (int i = 1; i < codingChunks; i++) {
            coding.multiplyRow(i, field.inverse(coding.get(i, 0)));
        }
        return coding;
    }

    /**
     * Returns the extended Vandermonde matrix: row r holds the powers of r, except that the last row is 0, ..., 0, 1.
     */
    private static GaloisMatrix extendedVandermonde(GaloisField field, int rows, int columns) {
        GaloisMatrix matrix = new GaloisMatrix(field, rows, columns);
        for (int r = 0; r < rows - 1; r++) {
            int power = 1;
            for (int c = 0; c < columns; c++) {
                matrix.set(r, c, power);
                power = field.multiply(power, r);
            }
        }
        matrix.set(rows - 1, columns - 1, 1);
        return matrix;
    }

    /** Applies column operations until the given row equals that row of the identity matrix. */
    private static void makeUnitRow(GaloisMatrix matrix, int row) {
        int pivot = row;
        while (matrix.get(pivot, row) == 0) {
            pivot++;
        }
        matrix.swapRows(row, pivot);
        matrix.multiplyColumn(row, matrix.field().inverse(matrix.get(row, row)));
        for (int c = 0; c < matrix.columns(); c++) {
            if (c != row) {
                matrix.addColumn(row, matrix.get(row, c), c);
            }
        }
    }

    /** Returns the matrix of jerasure's {@code reed_sol_r6_op}: a row of ones, and a row with the powers of 2. */
    static GaloisMatrix raid6(GaloisField field, int dataChunks) {
        return powers(field, dataChunks, 2);
    }

    /** Returns the matrix of ISA-L's {@code reed_sol_van}: row r has the powers of 2^r. */
    static GaloisMatrix powers(GaloisField field, int dataChunks, int codingChunks) {
        GaloisMatrix matrix = new GaloisMatrix(field, codingChunks, dataChunks);
        int base = 1;
        for (int r = 0; r < codingChunks; r++) {
            int power = 1;
            for (int c = 0; c < dataChunks; c++) {
                matrix.set(r, c, power);
                power = field.multiply(power, base);
            }
            base = field.twice(base);
        }
        return matrix;
    }

    /** Returns the matrix of ISA-L's {@code cauchy}: 1 / (r + c), where r is the number of the coding chunk. */
    static GaloisMatrix isaCauchy(GaloisField field, int dataChunks, int codingChunks) {
        return GaloisMatrix.of(field, codingChunks, dataChunks, (r, c) -> field.inverse(dataChunks + r ^ c));
    }
}
