package io.spirula.common.store.repair;

import io.spirula.common.store.repair.MaskedCrc32c.Covered;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies all checksums of RocksDB's SST files and blob files, and corrects one flipped bit in each block. The
 * database may be open meanwhile, because RocksDB neither changes these files nor caches a damaged block.
 *
 * <p>SST files need format version 5, CRC32C checksums, and an uncompressed index without partitions. Blob files need
 * the default column family and no compression. Source of the formats: RocksDB's table/format.cc,
 * table/block_based/block_builder.cc and db/blob/blob_log_format.h.
 */
public final class TableFileScrub {
    private static final int FOOTER_BYTES = 53;
    private static final int FOOTER_VERSION_OFFSET = 41;
    private static final int FORMAT_VERSION = 5;
    private static final byte CRC32C = 1;
    private static final long TABLE_MAGIC = 0x88e241b785f4cff7L;

    /** The bytes after each block: the type of compression, and the checksum of the block and that type. */
    private static final int TRAILER_BYTES = 5;

    /** The bits of a block's last word that count its restart points. The others are flags. */
    private static final int RESTARTS_MASK = (1 << 28) - 1;

    private static final int BLOB_MAGIC = 2395959;
    private static final int BLOB_HEADER_BYTES = 30;
    private static final int BLOB_FOOTER_BYTES = 32;

    /** The bytes before a blob's key: two lengths, a time, the checksum of these, and that of the key and the value. */
    private static final int RECORD_HEADER_BYTES = 32;

    private record BlockHandle(long offset, long size) {}

    private record Footer(BlockHandle metaIndex, BlockHandle index) {}

    private final CorrectableFile file;
    private final Path path;
    private final SecondChecksums second;

    /** The offset of the first block of an SST file that is not a data block, as far as the scrub has seen them. */
    private long tailOffset = Long.MAX_VALUE;

    private TableFileScrub(CorrectableFile file, Path path) {
        this.file = file;
        this.path = path;
        second = new SecondChecksums(path);
    }

    /** Returns whether a file of a database is an SST file or a blob file. */
    public static boolean handles(Path file) {
        return isSst(file) || file.toString().endsWith(".blob");
    }

    private static boolean isSst(Path file) {
        return file.toString().endsWith(".sst");
    }

    /**
     * Scrubs a whole file, and returns whether it is intact afterwards. If so, stores its {@link SecondChecksums} and
     * its {@link SstTailCopy}.
     *
     * @param report gets one line for each correction
     */
    public static boolean run(Path path, Consumer<String> report) throws IOException {
        try (CorrectableFile file = new CorrectableFile(path, report)) {
            if (isSst(path)) {
                return scrubOrRestore(file, path, true);
            }
            TableFileScrub scrub = new TableFileScrub(file, path);
            boolean isIntact = scrub.blobFile();
            if (isIntact) {
                scrub.second.store();
            }
            return isIntact;
        }
    }

    /** Scrubs like {@link #run}, but only the small part of a file that RocksDB reads when it opens a database. */
    public static boolean runOnMetadata(Path path, Consumer<String> report) throws IOException {
        if (!isSst(path)) {
            return true;
        }
        try (CorrectableFile file = new CorrectableFile(path, report)) {
            return scrubOrRestore(file, path, false);
        }
    }

    /** Corrects only the footer of an SST file, which has no checksum, so that RocksDB would trust it. */
    public static void correctFooter(Path path, Consumer<String> report) throws IOException {
        if (isSst(path)) {
            try (CorrectableFile file = new CorrectableFile(path, report)) {
                new TableFileScrub(file, path).footer();
            }
        }
    }

    /** Scrubs an SST file. If that fails and the file's tail can be restored, scrubs it once more. */
    private static boolean scrubOrRestore(CorrectableFile file, Path path, boolean withData) throws IOException {
        SstTailCopy tail = new SstTailCopy(file, path);
        try {
            if (new TableFileScrub(file, path).sstFile(withData)) {
                return true;
            }
        } catch (IOException e) {
            if (!tail.restore()) {
                throw e;
            }
            return new TableFileScrub(file, path).sstFile(withData);
        }
        return tail.restore() && new TableFileScrub(file, path).sstFile(withData);
    }

    private boolean sstFile(boolean withData) throws IOException {
        Footer footer = footer();
        if (footer == null) {
            return false;
        }
        boolean isIntact = listedBlocks(footer.metaIndex, true);
        isIntact &= withData ? listedBlocks(footer.index, false) : verified(footer.index) != null;
        if (isIntact && withData) {
            second.store();
            new SstTailCopy(file, path).store(tailOffset);
        }
        return isIntact;
    }

    /** Returns the corrected footer, or null if it is malformed. A footer is right if it leads to intact blocks. */
    private @Nullable Footer footer() throws IOException {
        if (file.size < FOOTER_BYTES) {
            return null;
        }
        long offset = file.size - FOOTER_BYTES;
        ByteBuffer bytes = file.read(offset, FOOTER_BYTES);
        Footer stored = parseFooter(bytes);
        if (stored != null && isIntact(stored.metaIndex) && isIntact(stored.index)) {
            return stored;
        }
        for (int bit = 0; bit < 8 * FOOTER_BYTES; bit++) {
            MaskedCrc32c.flip(bytes, bit);
            Footer other = parseFooter(bytes);
            if (other != null && !other.equals(stored) && isIntact(other.metaIndex) && isIntact(other.index)) {
                file.write(offset + bit / 8, bytes.slice(bit / 8, 1));
                return other;
            }
            MaskedCrc32c.flip(bytes, bit);
        }
        return stored;
    }

    private @Nullable Footer parseFooter(ByteBuffer bytes) {
        if (bytes.get(0) != CRC32C
                || bytes.getInt(FOOTER_VERSION_OFFSET) != FORMAT_VERSION
                || bytes.getLong(FOOTER_VERSION_OFFSET + Integer.BYTES) != TABLE_MAGIC) {
            return null;
        }
        bytes.position(1);
        Footer footer = new Footer(handle(bytes), handle(bytes));
        long end = footer.metaIndex.offset + footer.metaIndex.size + TRAILER_BYTES;
        return end == file.size - FOOTER_BYTES ? footer : null;
    }

    private boolean isIntact(BlockHandle handle) throws IOException {
        ByteBuffer block = read(handle);
        return block != null && MaskedCrc32c.matches(block, covered(handle), (int) handle.size + 1);
    }

    private @Nullable ByteBuffer read(BlockHandle handle) throws IOException {
        return handle.size >= 0 && file.contains(handle.offset, handle.size + TRAILER_BYTES)
                ? file.read(handle.offset, (int) handle.size + TRAILER_BYTES)
                : null;
    }

    private static Covered covered(BlockHandle handle) {
        return new Covered(0, (int) handle.size + 1);
    }

    /** Returns a corrected block, or null if it stays damaged. */
    private @Nullable ByteBuffer verified(BlockHandle handle) throws IOException {
        ByteBuffer block = read(handle);
        return block != null && verify(handle.offset, block, covered(handle), (int) handle.size + 1) ? block : null;
    }

    /**
     * Verifies a checksum in a buffer that was read from {@code offset}, and corrects a single flipped bit in the
     * buffer and in the file. Returns false if the damage is larger, or if no second checksum confirms the correction.
     */
    private boolean verify(long offset, ByteBuffer buffer, Covered bytes, int checksumOffset) throws IOException {
        long bit = MaskedCrc32c.flippedBit(buffer, bytes, checksumOffset);
        if (bit >= 0) {
            MaskedCrc32c.flip(buffer, bit);
        }
        if (second.confirmsNext(buffer.slice(bytes.offset(), bytes.length())) && bit >= 0) {
            file.write(offset + bit / 8, buffer.slice((int) (bit / 8), 1));
            return true;
        }
        return bit == MaskedCrc32c.INTACT;
    }

    /** Scrubs the index or the index of meta blocks, and all blocks that it lists. */
    private boolean listedBlocks(BlockHandle list, boolean listsMetaBlocks) throws IOException {
        tailOffset = Math.min(tailOffset, list.offset);
        ByteBuffer block = verified(list);
        if (block == null) {
            return false;
        }
        int restarts = block.getInt((int) list.size - Integer.BYTES) & RESTARTS_MASK;
        block.limit((int) list.size - (restarts + 1) * Integer.BYTES);
        List<BlockHandle> handles = new ArrayList<>();
        while (block.hasRemaining()) {
            varint(block); // the length of the prefix that the key shares with the one before it
            int keyBytes = (int) varint(block);
            if (listsMetaBlocks) {
                varint(block); // the length of the value
            }
            handles.add(handle(block.position(block.position() + keyBytes)));
        }
        boolean isIntact = true;
        for (BlockHandle handle : handles) {
            isIntact &= verified(handle) != null;
            if (listsMetaBlocks) {
                tailOffset = Math.min(tailOffset, handle.offset);
            }
        }
        return isIntact;
    }

    private static BlockHandle handle(ByteBuffer in) {
        return new BlockHandle(varint(in), varint(in));
    }

    /** Reads a number in the variable-length encoding of RocksDB's files. */
    static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                break;
            }
        }
        return value;
    }

    private boolean blobFile() throws IOException {
        long end = file.size - BLOB_FOOTER_BYTES;
        if (end < BLOB_HEADER_BYTES) {
            return false;
        }
        ByteBuffer header = ByteBuffer.allocate(BLOB_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        header.putInt(0, BLOB_MAGIC).putInt(Integer.BYTES, 1); // The version is followed by zeros.
        if (!header.equals(file.read(0, BLOB_HEADER_BYTES))) {
            file.write(0, header);
        }
        int sumOffset = BLOB_FOOTER_BYTES - Integer.BYTES;
        boolean isIntact = verify(end, file.read(end, BLOB_FOOTER_BYTES), new Covered(0, sumOffset), sumOffset);
        for (long at = BLOB_HEADER_BYTES; at < end; ) {
            ByteBuffer head = file.read(at, RECORD_HEADER_BYTES);
            if (!verify(at, head, new Covered(0, 3 * Long.BYTES), 3 * Long.BYTES)) {
                return false;
            }
            long length = head.getLong(0) + head.getLong(Long.BYTES);
            if (!file.contains(at + RECORD_HEADER_BYTES, length)) {
                return false;
            }
            ByteBuffer record = file.read(at, RECORD_HEADER_BYTES + (int) length);
            isIntact &= verify(
                    at, record, new Covered(RECORD_HEADER_BYTES, (int) length), RECORD_HEADER_BYTES - Integer.BYTES);
            at += record.capacity();
        }
        return isIntact;
    }
}
