package io.spirula.osd.store.journal;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Replays the journal when a store is opened. Applies the metadata that the database lacks, and collects the deferred
 * writes that may not have reached the data device. Rewriting them repairs blocks that a power failure has torn.
 *
 * <p>A deferred write is dropped if its block became free later, because a direct write may have used the block since.
 */
public final class JournalReplay implements JournalRecord.ReplaySegmentVisitor {
    private static final int BATCH_BYTES = 1 << 20;

    /**
     * A deferred write of one block that the replay has found.
     *
     * @param sequence the number of the record with the write
     */
    private record DeferredBlock(long sequence, Bytes data) {}

    private final JournalFiles files;
    private final KeyValueDatabase db;
    private final ReplayCheckpoint checkpoint;
    private final Journal journal;
    private final KeyValueBatch batch = new KeyValueBatch(64 << 10);
    private final TreeMap<Long, DeferredBlock> blocks = new TreeMap<>();
    private final CheckpointWriter checkpoints;
    private long writtenBack;

    private JournalReplay(JournalFiles files, KeyValueDatabase db, ReplayCheckpoint checkpoint) {
        this.files = files;
        this.db = db;
        this.checkpoint = checkpoint;
        checkpoints = new CheckpointWriter(db);
        journal = new Journal(files.files(), checkpoint.replayFrom());
    }

    /** Writes the checkpoint of an empty journal to a new database. */
    public static void format(KeyValueDatabase db, long identifier) {
        KeyValueBatch batch = new KeyValueBatch(128);
        new ReplayCheckpoint(new Journal.Position(identifier, 0, 0, 0), 0).addTo(batch);
        db.write(batch);
        db.flush(true);
    }

    /**
     * Replays the whole journal. Does not flush the database.
     *
     * @throws StoreException if the journal lacks records that were durable, or if it or the database cannot be read
     */
    public static JournalReplay run(JournalFiles files, KeyValueDatabase db) {
        try {
            // A killed process may have left a record that is not durable yet, and that a power failure could still
            // take back after its deferred writes have replaced the old data.
            for (BlockFile file : files.files()) {
                file.sync();
            }
        } catch (IOException e) {
            throw StoreException.failed("sync the journal of " + files.name(), e);
        }
        return run(files, db, why -> {
            throw why;
        });
    }

    /**
     * Replays the journal as far as it can be read.
     *
     * @param onLoss is called if the journal lacks records that were durable
     */
    public static JournalReplay run(JournalFiles files, KeyValueDatabase db, Consumer<StoreException> onLoss) {
        ReplayCheckpoint checkpoint = ReplayCheckpoint.flushed(db);
        if (checkpoint == null) {
            throw files.damaged("the database does not say where it begins");
        }
        JournalReplay replay = new JournalReplay(files, db, checkpoint);
        try {
            replay.journal.replay(record -> JournalRecord.read(record, replay));
        } catch (IOException e) {
            onLoss.accept(StoreException.failed("read the journal of " + files.name(), e));
        }
        replay.writeCheckpoint();
        long durable = Math.max(files.mark().sequence(), checkpoint.applied());
        durable = Math.max(durable, replay.journal.lastKnownDurable());
        if (replay.sequence() < durable) {
            onLoss.accept(files.damaged(
                    "it ends at change " + replay.sequence() + ", but " + durable + " changes were durable"));
        }
        return replay;
    }

    private long sequence() {
        return journal.end().sequence();
    }

    @Override
    public void writtenBack(long sequence) {
        if (sequence > writtenBack) {
            writtenBack = sequence;
            blocks.values().removeIf(written -> written.sequence <= sequence);
        }
    }

    @Override
    public void metadata(Bytes changes) {
        if (sequence() > checkpoint.applied()) {
            batch.addAll(changes);
            if (batch.size() >= BATCH_BYTES) {
                writeCheckpoint();
            }
        }
    }

    private void writeCheckpoint() {
        if (!batch.isEmpty()) {
            new ReplayCheckpoint(checkpoint.replayFrom(), sequence()).addTo(batch);
            checkpoints.write(batch);
        }
    }

    @Override
    public void write(BlockWrite write) {
        for (int i = 0; i < write.blocks(); i++) {
            Bytes block = write.data().slice(i * BlockFile.BLOCK, BlockFile.BLOCK);
            blocks.put(write.address() + i, new DeferredBlock(sequence(), block.compact()));
        }
    }

    @Override
    public void free(BlockRange range) {
        blocks.subMap(range.address(), range.end()).clear();
    }

    /** Returns the deferred writes that may not be on the data device, one block each, in the order of addresses. */
    public List<BlockWrite> unwritten() {
        return blocks.entrySet().stream()
                .map(block -> new BlockWrite(block.getKey(), block.getValue().data))
                .toList();
    }

    /**
     * Finishes the replay of a read-only store: keeps the deferred writes in memory for reads, instead of writing them
     * to the device. The returned journal writer must never be used to write.
     */
    public JournalWriter keepIn(DeferredWriteBack writeBack) {
        writeBack.keep(unwritten());
        return new JournalWriter(files, journal, db);
    }

    /**
     * Makes all replayed changes durable on the data device and in the database, so that no existing journal record is
     * replayed again.
     *
     * @param identifier a random number for the later records
     */
    public JournalWriter finish(BlockIo io, long identifier) {
        if (!blocks.isEmpty()) {
            io.write(unwritten());
            io.sync();
            blocks.clear();
        }
        journal.identifyAs(identifier);
        JournalWriter writer = new JournalWriter(files, journal, db);
        writer.beginCheckpoint().run();
        db.flush(true);
        return writer;
    }
}
