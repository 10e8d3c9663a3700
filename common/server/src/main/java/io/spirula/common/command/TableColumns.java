package io.spirula.common.command;

import io.spirula.common.format.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The columns of a text table, each with its heading and the function that returns its cell for a row.
 *
 * @param <T> the type of a row
 */
public final class TableColumns<T> {
    private final TextTable table = new TextTable();
    private final List<Function<T, Object>> cells = new ArrayList<>();
    private final TextTable.Align headings;

    /** Creates a table without columns. {@code headings} is the alignment of the headings of right-aligned columns. */
    public TableColumns(TextTable.Align headings) {
        this.headings = headings;
    }

    public TableColumns<T> left(String heading, Function<T, Object> cell) {
        table.column(heading, TextTable.Align.LEFT, TextTable.Align.LEFT);
        cells.add(cell);
        return this;
    }

    public TableColumns<T> right(String heading, Function<T, Object> cell) {
        table.column(heading, headings, TextTable.Align.RIGHT);
        cells.add(cell);
        return this;
    }

    /** Fills the table with a row for each element, and returns it. */
    public TextTable fill(Iterable<T> rows) {
        for (T row : rows) {
            table.row(cells.stream().map(cell -> cell.apply(row).toString()).toList());
        }
        return table;
    }
}
