package io.spirula.osd.store.journal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.invariant.Invariant;
import io.spirula.osd.store.disk.BlockFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A write-ahead log in two files that are overwritten in turn. Overwriting changes no file system metadata, so a sync
 * costs half as much as for a growing file. One thread at a time may use a journal.
 *
 * <p>Each record starts at a block boundary, and is durable before the next one is written. So a power failure can tear
 * only the last record. The log ends at the first block that does not start the record with the next sequence number.
 *
 * <p>Old file contents are never mistaken for a record: earlier records have lower numbers, and other data lacks the
 * journal's random identifier. The identifier changes at each start, because sequence numbers are reused after a
 * damaged record, and old records with those numbers may still be in the files.
 */
public final class Journal {
    /** The bytes before a record's data: identifier, sequence number, length of the data, and CRC32C. */
    private static final int HEADER = 24;

    /** The number of bytes that one operation reads or writes at most. */
    private static final int BUFFER = 1 << 20;

    /**
     * The number of bytes past the end of the replay that are searched for later records, to detect a damaged journal.
     * Few records are that long.
     */
    private static final int SEARCHED = 4 << 20;

    private static final byte[] PADDING = new byte[BlockFile.BLOCK];

    /**
     * A position in the journal, between two records.
     *
     * @param identifier a random number that the records after this position have
     * @param sequence the number of the record before this position
     * @param file the index of the file that has this record, 0 or 1
     * @param offset the end of this record in the file, in bytes
     */
    public record Position(long identifier, long sequence, int file, long offset) {
        /** The length of an encoded position in bytes. */
        public static final int BYTES = 25;

        public Bytes encode() {
            ByteBuffer out = ByteBuffer.allocate(BYTES);
            return Bytes.wrap(out.putLong(identifier)
                    .putLong(sequence)
                    .put((byte) file)
                    .putLong(offset)
                    .array());
        }

        public static Position decode(Bytes encoded) {
            ByteBuffer in = encoded.asReadOnlyBuffer();
            return new Position(in.getLong(), in.getLong(), in.get(), in.getLong());
        }

        private Position after(int length) {
            return new Position(identifier, sequence + 1, file, offset + BlockFile.aligned(HEADER + length));
        }

        private Position inOtherFile() {
            return new Position(identifier, sequence, 1 - file, 0);
        }
    }

    private final List<BlockFile> files;
    private final ByteBuffer buffer = BlockFile.buffer(BUFFER);
    private Position end;

    /** Whether an append has begun and not ended. After a failure, the file may have a part of its record. */
    private boolean isAppending;

    /** Opens the journal in two files. {@code start} is the position after the last record that is no longer needed. */
    public Journal(List<BlockFile> files, Position start) {
        this.files = files;
        end = start;
    }

    /** Returns the position after the last record that was replayed or appended. */
    public Position end() {
        return end;
    }

    /** Passes the data of all records from the start on to {@code reader}. Must be called before any append. */
    public void replay(Consumer<Bytes> reader) throws IOException {
        replay(end, reader);
        while (replay(end.inOtherFile(), reader)) {
            // Without damage, at most two files have records.
        }
    }

    /**
     * Passes the records of one journal file to {@code reader}, starting at {@code from}. Returns whether there was at
     * least one.
     */
    private boolean replay(Position from, Consumer<Bytes> reader) throws IOException {
        JournalFileReader in = new JournalFileReader(files.get(from.file), from.offset);
        Position at = from;
        for (byte[] header = new byte[HEADER]; in.read(header); in.skipPadding()) {
            ByteBuffer fields = ByteBuffer.wrap(header);
            int length = fields.getInt(16);
            if (fields.getLong(0) != at.identifier
                    || fields.getLong(8) != at.sequence + 1
                    || length < 0
                    || !in.reaches(at.offset + HEADER + length)) {
                break;
            }
            byte[] data = new byte[length];
            if (!in.read(data) || checksum(header, List.of(Bytes.wrap(data))) != fields.getInt(20)) {
                break;
            }
            at = at.after(length);
            end = at;
            reader.accept(Bytes.wrap(data));
        }
        return at.sequence != from.sequence;
    }

    /**
     * Returns the sequence number of the last record that is known to have been durable. Searches past the end of the
     * replay for record headers: each header proves that the record before it was durable. A result beyond the last
     * replayed record therefore means that the journal has lost records.
     */
    long lastKnownDurable() {
        long last = end.sequence;
        byte[] header = new byte[HEADER];
        ByteBuffer fields = ByteBuffer.wrap(header);
        for (Position from : List.of(end, end.inOtherFile())) {
            JournalFileReader in = new JournalFileReader(files.get(from.file), from.offset);
            try {
                for (int at = 0; at < SEARCHED && in.read(header); at += BlockFile.BLOCK) {
                    if (fields.getLong(0) == end.identifier) {
                        last = Math.max(last, fields.getLong(8) - 1);
                    }
                    in.skipPadding();
                }
            } catch (IOException e) {
                // An unreadable sector behind the end proves no loss.
            }
        }
        return last;
    }

    /**
     * Appends a record that consists of {@code parts}. It is durable when this method returns. After an exception, no
     * record may be appended.
     */
    public void append(List<Bytes> parts) throws IOException {
        int length = 0;
        for (Bytes part : parts) {
            length = Math.addExact(length, part.size());
        }
        byte[] header = new byte[HEADER];
        ByteBuffer fields = ByteBuffer.wrap(header);
        fields.putLong(end.identifier).putLong(end.sequence + 1).putInt(length);
        fields.putInt(checksum(header, parts));
        Invariant.check(!isAppending, "no record follows one that may be torn", end);
        Invariant.check(end.offset % BlockFile.BLOCK == 0, "a record starts at a block boundary", end);
        isAppending = true;
        BlockFile file = files.get(end.file);
        file.allocateBehind(end.after(length).offset);
        buffer.clear().put(header);
        long at = end.offset;
        for (Bytes part : parts) {
            for (int done = 0; done < part.size(); ) {
                if (!buffer.hasRemaining()) {
                    file.write(at, buffer.flip());
                    buffer.clear();
                    at += BUFFER;
                }
                int count = Math.min(buffer.remaining(), part.size() - done);
                buffer.put(part.backingArray(), part.backingOffset() + done, count);
                done += count;
            }
        }
        buffer.put(PADDING, 0, BlockFile.aligned(buffer.position()) - buffer.position());
        Invariant.check(
                at + buffer.position() == end.after(length).offset, "a record ends where the next one starts", end);
        file.write(at, buffer.flip());
        file.sync();
        end = end.after(length);
        isAppending = false;
    }

    /**
     * Sets the random identifier that later journal records carry. They can be replayed only from the new {@link #end},
     * or a later position.
     */
    public void identifyAs(long identifier) {
        end = new Position(identifier, end.sequence, end.file, end.offset);
    }

    /** Switches to the other file, which later records overwrite. Its records must no longer be needed. */
    public void switchFiles() {
        end = end.inOtherFile();
    }

    private static int checksum(byte[] header, List<Bytes> parts) {
        CRC32C crc = new CRC32C();
        crc.update(header, 0, HEADER - 4);
        for (Bytes part : parts) {
            crc.update(part.backingArray(), part.backingOffset(), part.size());
        }
        return ~(int) crc.getValue();
    }

    /** Reads a file from an offset on, through the journal's buffer. */
    private final class JournalFileReader {
        private final BlockFile file;

        /** The offset in the file that follows the bytes in the buffer. */
        private long next;

        /** The number of bytes that one operation reads. */
        private int step = BUFFER;

        JournalFileReader(BlockFile file, long offset) {
            this.file = file;
            next = offset;
            buffer.clear().limit(0);
        }

        /** Fills {@code target}. Returns false if the file ends before. */
        boolean read(byte[] target) throws IOException {
            for (int done = 0; done < target.length; ) {
                if (!buffer.hasRemaining()) {
                    buffer.clear().limit(step);
                    next += next % BlockFile.BLOCK == 0 ? fill(next, buffer) : 0; // or else the file has ended
                    if (!buffer.flip().hasRemaining()) {
                        return false;
                    }
                }
                int count = Math.min(buffer.remaining(), target.length - done);
                buffer.get(target, done, count);
                done += count;
            }
            return true;
        }

        void skipPadding() {
            buffer.position(Math.min(buffer.limit(), BlockFile.aligned(buffer.position())));
        }

        /**
         * Returns whether the file is at least {@code length} bytes long. The check keeps a damaged length field from
         * causing a huge allocation.
         */
        boolean reaches(long length) throws IOException {
            long lastBlock = length - 1 & -BlockFile.BLOCK;
            return length <= next || fill(lastBlock, BlockFile.buffer(BlockFile.BLOCK)) > 0;
        }

        /** Reads into an empty buffer until it is full or the file ends. Returns the number of bytes. */
        private int fill(long offset, ByteBuffer target) throws IOException {
            try {
                file.read(offset, target);
            } catch (EOFException e) {
                // The buffer has the bytes up to the end.
            } catch (IOException e) {
                if (target.limit() == BlockFile.BLOCK) {
                    throw e;
                }
                step = BlockFile.BLOCK; // The unreadable sector may lie behind the last record.
                return fill(offset, target.clear().limit(step));
            }
            return target.position();
        }
    }
}
