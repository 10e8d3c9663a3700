package io.spirula.osd.store.journal;

import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import java.io.IOException;
import java.util.List;

/**
 * The place of a store's journal.
 *
 * @param name names the store in errors
 * @param files the two files
 * @param fileBytes the length from which a file is full
 */
public record JournalFiles(String name, List<BlockFile> files, long fileBytes, Mark mark) {
    /**
     * Remembers how many records were durable, so that a damaged journal is not taken for a shorter one. After a power
     * failure, it may have an earlier number.
     *
     * @param sequence the number that the mark had when the store was opened
     */
    public record Mark(long sequence, Writer writer) {
        /** Stores a new number, which need not become durable. */
        public interface Writer {
            void note(long sequence) throws IOException;
        }
    }

    StoreException damaged(String why) {
        return StoreException.damaged("the journal of " + name + " is damaged: " + why);
    }
}
