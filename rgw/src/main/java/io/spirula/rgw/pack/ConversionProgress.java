package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The record in a bucket index of the search for small versions without a {@link PackNote}. */
public record ConversionProgress(Table index) {
    /** The progress of an index in which each small version is packed or has a note. */
    public static final String DONE = "done";

    private static final CellAddress CELL = new CellAddress(TableSection.SETTING, Bytes.of("pack-conversion"));

    /** Returns the progress, or null if the search has not begun. */
    public CompletableFuture<@Nullable String> read() {
        return index.find(Bytes.EMPTY, CELL, Bytes::utf8);
    }

    /** Replaces the progress. Returns false if it has changed since it was read. */
    public CompletableFuture<Boolean> save(@Nullable String before, @Nullable String after) {
        return index.commit(new RowCompareAndSet(Bytes.EMPTY)
                .replace(CELL, before == null ? null : Bytes.of(before), after == null ? null : Bytes.of(after)));
    }
}
