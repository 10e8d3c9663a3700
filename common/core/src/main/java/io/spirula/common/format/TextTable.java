package io.spirula.common.format;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Formats a text table. Each column is as wide as its widest cell, with two spaces between columns. Ceph: TextTable
 * (common/TextTable.cc).
 */
public final class TextTable {
    /** The alignment of a text in its column. */
    public enum Align {
        LEFT,
        CENTER,
        RIGHT
    }

    /** The maximum width of a column. A longer cell overflows its column, so that it does not widen all rows. */
    private static final int WIDTH_MAX = 512;

    private static final String SEPARATION = "  ";

    private record Column(String heading, Align headingAlign, Align cellAlign) {}

    private final List<Column> columns = new ArrayList<>();
    private final List<List<String>> rows = new ArrayList<>();

    /** Creates a table with these columns, all aligned to the left. */
    public TextTable(String... headings) {
        for (String heading : headings) {
            column(heading, Align.LEFT, Align.LEFT);
        }
    }

    /** Right-aligns the cells and the headings of the columns with the given indexes. */
    public TextTable right(int... numbers) {
        return aligned(Align.RIGHT, numbers);
    }

    /** Right-aligns the cells of the columns with the given indexes, and left-aligns their headings. */
    public TextTable rightUnderLeft(int... numbers) {
        return aligned(Align.LEFT, numbers);
    }

    private TextTable aligned(Align headings, int... numbers) {
        for (int i : numbers) {
            columns.set(i, new Column(columns.get(i).heading, headings, Align.RIGHT));
        }
        return this;
    }

    public TextTable column(String heading, Align headingAlign, Align cellAlign) {
        columns.add(new Column(heading, headingAlign, cellAlign));
        return this;
    }

    /** Adds a row. Cells that are missing at its end are empty. */
    public TextTable row(Object... cells) {
        return row(Stream.of(cells).map(Object::toString).toList());
    }

    public TextTable row(List<String> cells) {
        if (cells.size() > columns.size()) {
            throw new IllegalArgumentException(cells.size() + " cells for " + columns.size() + " columns");
        }
        rows.add(List.copyOf(cells));
        return this;
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Returns the table's text, with a newline after each row. */
    @Override
    public String toString() {
        int[] widths = new int[columns.size()];
        for (int i = 0; i < widths.length; i++) {
            widths[i] = columns.get(i).heading.length();
            for (List<String> row : rows) {
                widths[i] = Math.max(widths[i], Math.min(WIDTH_MAX, cell(row, i).length()));
            }
        }
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            Column column = columns.get(i);
            append(out, i, column.heading, widths[i], column.headingAlign);
        }
        out.append('\n');
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                append(out, i, cell(row, i), widths[i], columns.get(i).cellAlign);
            }
            out.append('\n');
        }
        return out.toString();
    }

    private static String cell(List<String> row, int column) {
        return column < row.size() ? row.get(column) : "";
    }

    private void append(StringBuilder out, int column, String text, int width, Align align) {
        if (column > 0) {
            out.append(SEPARATION);
        }
        int pad = Math.max(0, width - text.length());
        int left = switch (align) {
            case LEFT -> 0;
            case CENTER -> pad / 2;
            case RIGHT -> pad;
        };
        out.repeat(' ', left).append(text).repeat(' ', pad - left);
    }
}
