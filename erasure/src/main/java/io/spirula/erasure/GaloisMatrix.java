package io.spirula.erasure;

import java.util.Arrays;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/** A matrix over a finite field. */
final class GaloisMatrix {
    private final GaloisField field;
    private final int[][] values;

    GaloisMatrix(GaloisField field, int rows, int columns) {
        this.field = field;
        this.values = new int[rows][columns];
    }

    /** Creates a matrix whose elements are a function of their row and their column. */
    static GaloisMatrix of(GaloisField field, int rows, int columns, IntBinaryOperator element) {
        GaloisMatrix matrix = new GaloisMatrix(field, rows, columns);
        for (int r = 0; r < rows; r++) {
            for (int c = 0; c < columns; c++) {
                matrix.values[r][c] = element.applyAsInt(r, c);
            }
        }
        return matrix;
    }

    GaloisField field() {
        return field;
    }

    int rows() {
        return values.length;
    }

    int columns() {
        return values[0].length;
    }

    int get(int row, int column) {
        return values[row][column];
    }

    void set(int row, int column, int value) {
        values[row][column] = value;
    }

    /** Returns the submatrix of {@code count} columns that starts at column {@code first}. */
    GaloisMatrix columns(int first, int count) {
        return of(field, rows(), count, (r, c) -> get(r, first + c));
    }

    void swapRows(int a, int b) {
        int[] row = values[a];
        values[a] = values[b];
        values[b] = row;
    }

    void multiplyRow(int row, int factor) {
        for (int c = 0; factor != 1 && c < columns(); c++) {
            values[row][c] = field.multiply(values[row][c], factor);
        }
    }

    void multiplyColumn(int column, int factor) {
        for (int[] row : values) {
            row[column] = field.multiply(row[column], factor);
        }
    }

    private void addMultiple(int[] source, int factor, int[] target) {
        for (int i = 0; factor != 0 && i < target.length; i++) {
            target[i] ^= factor == 1 ? source[i] : field.multiply(source[i], factor);
        }
    }

    /** Adds a multiple of one column to another. */
    void addColumn(int source, int factor, int target) {
        for (int[] row : values) {
            row[target] ^= field.multiply(row[source], factor);
        }
    }

    /** Solves X * this = {@code product} for X by Gaussian elimination. Returns null if there is no solution. */
    @Nullable
    GaloisMatrix factorOf(GaloisMatrix product) {
        GaloisMatrix reduced = of(field, rows(), columns(), this::get);
        GaloisMatrix remainder = of(field, product.rows(), columns(), product::get);
        // Invariant: reduced = steps * this, and product = factor * this + remainder.
        GaloisMatrix steps = identity(field, rows());
        GaloisMatrix factor = new GaloisMatrix(field, product.rows(), rows());
        int rank = 0;
        for (int column = 0; column < columns(); column++) {
            if (reduced.isolate(column, rank, steps)) {
                for (int r = 0; r < product.rows(); r++) {
                    int multiple = remainder.values[r][column];
                    addMultiple(steps.values[rank], multiple, factor.values[r]);
                    addMultiple(reduced.values[rank], multiple, remainder.values[r]);
                }
                rank++;
            }
        }
        return remainder.isZero() ? factor : null;
    }

    /**
     * Performs one step of Gaussian elimination: makes the column 1 in {@code row} and 0 in all rows below. Applies the
     * same row operations to {@code steps}.
     *
     * @return false if the column is zero in all rows from {@code row} on
     */
    private boolean isolate(int column, int row, GaloisMatrix steps) {
        int pivot = row;
        while (pivot < rows() && values[pivot][column] == 0) {
            pivot++;
        }
        if (pivot == rows()) {
            return false;
        }
        swapRows(row, pivot);
        steps.swapRows(row, pivot);
        int inverse = field.inverse(values[row][column]);
        multiplyRow(row, inverse);
        steps.multiplyRow(row, inverse);
        for (int r = row + 1; r < rows(); r++) {
            int multiple = values[r][column];
            addMultiple(values[row], multiple, values[r]);
            addMultiple(steps.values[row], multiple, steps.values[r]);
        }
        return true;
    }

    private boolean isZero() {
        return Arrays.stream(values).flatMapToInt(Arrays::stream).allMatch(value -> value == 0);
    }

    static GaloisMatrix identity(GaloisField field, int size) {
        return of(field, size, size, (r, c) -> r == c ? 1 : 0);
    }
}
