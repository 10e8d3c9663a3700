package io.spirula.common.store;

import io.spirula.common.encoding.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Records the sequence number up to which a database's write-ahead log was durable at its last sync. If the log is
 * damaged in the middle, the database takes the damage for the end of the log and silently drops the rest. Comparing
 * with the recorded number reveals the loss of acknowledged writes.
 *
 * <p>The marker file is overwritten after each sync of the log, and is never synced itself. After a power failure its
 * number may therefore be too low, but never too high. After a mere crash of the process, the number is exact.
 */
public final class WalSyncMarker implements AutoCloseable {
    private static final String FILE = "synced";
    private static final int LENGTH = 12;

    private final FileChannel file;
    private final ByteBuffer record = ByteBuffer.allocate(LENGTH);
    private long noted;

    private WalSyncMarker(FileChannel file) throws IOException {
        this.file = file;
        noted = stored(file);
    }

    /**
     * Opens the file in {@code directory} that records the last synced WAL sequence number, and creates it if it is
     * missing.
     */
    public static WalSyncMarker open(Path directory) throws IOException {
        return new WalSyncMarker(FileChannel.open(
                directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    /**
     * Returns the last synced WAL sequence number that is recorded in {@code directory}, or 0 if there is none. Writes
     * nothing.
     */
    public static long read(Path directory) throws IOException {
        try (FileChannel file = FileChannel.open(directory.resolve(FILE))) {
            return stored(file);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    /** Returns the sequence number in the marker file, or 0 if the file is new or damaged. */
    private static long stored(FileChannel file) throws IOException {
        ByteBuffer in = ByteBuffer.allocate(LENGTH);
        while (in.hasRemaining() && file.read(in, in.position()) > 0) {
            // Read until the buffer is full or the file ends.
        }
        boolean sound = !in.hasRemaining() && in.getInt(8) == Crc32c.of(-1, in.array(), 0, 8);
        return sound ? in.getLong(0) : 0;
    }

    /** Returns the newest sequence number that the write-ahead log must contain. */
    public long sequence() {
        return noted;
    }

    /**
     * Records that the write-ahead log is durable up to {@code sequence}. May be called from any thread, but not
     * concurrently.
     */
    public void note(long sequence) throws IOException {
        if (sequence != noted) {
            store(sequence);
        }
    }

    /** Gives the file its space now, so that {@link #note} also works on a full disk. */
    public void allocate() throws IOException {
        store(noted);
    }

    private void store(long sequence) throws IOException {
        record.clear()
                .putLong(sequence)
                .putInt(Crc32c.of(-1, record.array(), 0, 8))
                .flip();
        // A mapping would save the system call, but its page fault on a hanging disk would stop all threads of the JVM.
        file.write(record, 0);
        noted = sequence;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
