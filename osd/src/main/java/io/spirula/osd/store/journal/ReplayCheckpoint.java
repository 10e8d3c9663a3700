package io.spirula.osd.store.journal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import org.jspecify.annotations.Nullable;

/**
 * The journal replay position that is stored in the database. Every database write includes it, so after a crash it
 * matches the database's contents.
 *
 * @param replayFrom the position before the first record whose deferred writes may not be durable on the data device
 * @param applied the sequence number of the last record whose metadata the database has
 */
record ReplayCheckpoint(Journal.Position replayFrom, long applied) {
    private static final byte[] KEY = {'j'};

    void addTo(KeyValueBatch batch) {
        batch.put(
                ColumnFamily.COLLECTIONS,
                KEY,
                new Encoder().raw(replayFrom.encode()).u64(applied).toBytes());
    }

    /** Returns the checkpoint in the database's files, or null if there is none. */
    static @Nullable ReplayCheckpoint flushed(KeyValueDatabase db) {
        byte[] stored = db.findFlushed(ColumnFamily.COLLECTIONS, KEY);
        if (stored == null || stored.length != Journal.Position.BYTES + Long.BYTES) {
            return null;
        }
        Decoder in = new Decoder(Bytes.wrap(stored));
        return new ReplayCheckpoint(Journal.Position.decode(in.raw(Journal.Position.BYTES)), in.u64());
    }
}
