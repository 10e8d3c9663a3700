package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;

/** The address of a value within a table row: its section and its column, which may be empty. */
public record CellAddress(TableSection section, Bytes column) {
    public CellAddress(TableSection section) {
        this(section, Bytes.EMPTY);
    }

    /** Returns a hash that is the same in each JVM, unlike an enum's, so that simulations can be repeated. */
    @Override
    public int hashCode() {
        return 31 * column.hashCode() + section.name().hashCode();
    }
}
