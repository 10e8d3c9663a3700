package io.spirula.osd.store.journal;

import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import java.io.IOException;
import java.util.List;

/**
 * The two files of a store's journal, together with the separately stored sequence number of its last durable record.
 *
 * @param name names the store in errors
 * @param files the two files
 * @param fileBytes the length from which a file is full
 */
public record JournalFiles(String name, List<BlockFile> files, long fileBytes, SyncedSequenceMark mark) {
    /**
     * The sync mark: the sequence number of the last durable journal record, stored separately so that a damaged
     * journal is not mistaken for a shorter one. After a power failure, the mark may lag.
     *
     * @param sequence the number that the mark had when the store was opened
     */
    public record SyncedSequenceMark(long sequence, Writer writer) {
        /** Persists the sequence number of the last durable journal record, without syncing it. */
        public interface Writer {
            void note(long sequence) throws IOException;
        }
    }

    StoreException damaged(String why) {
        return StoreException.damaged("the journal of " + name + " is damaged: " + why);
    }
}
