package io.spirula.osd.store.journal;

import io.spirula.common.invariant.Invariant;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.io.IOException;
import java.util.ArrayDeque;

/**
 * Appends records to the journal, passes their metadata on to the database, and reuses the journal's two files. One
 * thread at a time may call the methods, which report errors as {@link StoreException}.
 *
 * <p>A file is overwritten only when no replay needs it any more: the deferred writes of its records are durable on the
 * data device, and after that the database has been flushed with a later {@link ReplayCheckpoint}. If the write-back is
 * late, the other file grows instead, so a commit never waits for the reactor.
 *
 * <p>A file is full at 64 MiB, or up to 128 MiB with a large {@code osd_memory_target}, or at a 64th of its disk if
 * that is less. Until a file has been full, zeros are written 1 MiB ahead of the records. A store that has received as
 * much large data as a file holds writes all zeros when it is next idle.
 */
public final class JournalWriter {
    /**
     * A journal record whose deferred writes may not be on the data device yet, with the number of its last
     * transaction.
     */
    private record RecordAwaitingWriteBack(Journal.Position start, long transaction) {}

    private final JournalFiles files;
    private final Journal journal;
    private final KeyValueDatabase db;

    /** The metadata that the journal has and the database lacks. */
    private KeyValueBatch unapplied = new KeyValueBatch(1 << 16);
    /** The metadata of the checkpoint that is being written, or an empty batch. */
    private KeyValueBatch checkpointed = new KeyValueBatch(1 << 16);

    private final CheckpointWriter checkpoints;

    private final ArrayDeque<RecordAwaitingWriteBack> unwritten = new ArrayDeque<>();

    /** The sequence number of the last record in the inactive one of the two journal files. */
    private long lastInOtherFile;

    /** Whether the database flush that makes the inactive journal file reusable is due or has been started. */
    private boolean isOtherFileFlushing = true;

    private boolean isFlushDue;
    private long lastTransaction;

    /** The sequence number of the record after which a replay from the newest checkpoint starts. */
    private long lastCheckpoint;

    JournalWriter(JournalFiles files, Journal journal, KeyValueDatabase db) {
        this.files = files;
        this.journal = journal;
        this.db = db;
        checkpoints = new CheckpointWriter(db);
    }

    /** Notes that the deferred writes of all transactions up to this number are durable on the data device. */
    void writtenBack(long transaction) {
        while (!unwritten.isEmpty() && unwritten.peek().transaction <= transaction) {
            unwritten.remove();
        }
        if (!isOtherFileFlushing && replayFrom().sequence() >= lastInOtherFile) {
            isOtherFileFlushing = true;
            isFlushDue = true;
        }
    }

    private Journal.Position replayFrom() {
        return unwritten.isEmpty() ? journal.end() : unwritten.peek().start;
    }

    /** Returns whether the current file is full, and a flush of the database can free the other one. */
    boolean shouldSwitch() {
        return journal.end().offset() >= files.fileBytes() && isOtherFileFlushing;
    }

    /** Switches to the other file. Waits for the flush that frees it. No checkpoint may be in progress. */
    void switchFiles() {
        ReplayCheckpoint flushed = ReplayCheckpoint.flushed(db);
        if (flushed == null || flushed.replayFrom().sequence() < lastInOtherFile) {
            beginCheckpoint().run();
            db.flush(true);
        }
        Invariant.check(
                lastCheckpoint >= lastInOtherFile,
                "a journal file is reused only behind the checkpoint",
                lastInOtherFile);
        lastInOtherFile = journal.end().sequence();
        isOtherFileFlushing = false;
        journal.switchFiles();
    }

    /** Returns the length in bytes at which a journal file counts as full. */
    long fileBytes() {
        return files.fileBytes();
    }

    /**
     * Extends a journal file that is below its full size by one step of zeros. Returns false if both files are
     * preallocated, or on an I/O error.
     */
    boolean preallocate() {
        try {
            for (BlockFile file : files.files()) {
                if (file.growTowards(files.fileBytes())) {
                    return true;
                }
            }
        } catch (IOException e) {
            // If the cause lasts, the append that needs this space reports it.
        }
        return false;
    }

    /** Returns whether the journal has outgrown its size, because the write-back is late. */
    boolean isOverfull() {
        return !isOtherFileFlushing && journal.end().offset() >= files.fileBytes();
    }

    /**
     * Makes a record durable. Reads of the database do not see it before the next checkpoint.
     *
     * @param transaction the number of the record's last transaction
     */
    void append(JournalRecord record, long transaction) {
        Invariant.check(transaction > lastTransaction, "records have their transactions in order", transaction);
        lastTransaction = transaction;
        Journal.Position start = journal.end();
        try {
            journal.append(record.encode(replayFrom().sequence()));
            files.mark().writer().note(journal.end().sequence());
        } catch (IOException e) {
            throw StoreException.failed("write the store's journal", e);
        }
        if (record.hasData()) {
            unwritten.add(new RecordAwaitingWriteBack(start, transaction));
        }
        unapplied.addAll(record.metadata);
    }

    /** Returns the length in bytes of the metadata that the database lacks. */
    int unappliedBytes() {
        return unapplied.size();
    }

    /** Returns whether the inactive file waits for a checkpoint, after which it can be freed. */
    boolean isFlushDue() {
        return isFlushDue;
    }

    /**
     * Begins a checkpoint, and returns the task that writes the metadata of all records so far to the database. Any
     * thread may run it, while further records are appended. It must end before the next checkpoint begins.
     */
    Runnable beginCheckpoint() {
        Invariant.check(checkpointed.count() == 0, "a checkpoint begins after the last one has ended", lastCheckpoint);
        Invariant.check(replayFrom().sequence() >= lastCheckpoint, "checkpoints never go back", lastCheckpoint);
        lastCheckpoint = replayFrom().sequence();
        KeyValueBatch changes = unapplied;
        unapplied = checkpointed;
        checkpointed = changes;
        new ReplayCheckpoint(replayFrom(), journal.end().sequence()).addTo(changes);
        boolean flushes = isFlushDue;
        isFlushDue = false;
        return () -> {
            checkpoints.write(changes);
            if (flushes) {
                db.flush(false);
            }
        };
    }
}
