package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Reads and writes the file of one blob piece: the data, followed by a little-endian CRC32C for each block of
 * {@link Bytes#CRC_BLOCK_BYTES} bytes, including a last partial block.
 */
final class BlobPieceFile {
    private static final int SUM_BYTES = 4;
    /** The size in bytes of one read or write, which the JDK may copy to a buffer outside the heap. */
    private static final int STEP = 256 << 10;

    private BlobPieceFile() {}

    static void write(Path file, Bytes data, boolean sync) throws IOException {
        int[] sums = data.sums();
        ByteBuffer end = ByteBuffer.allocate(sums.length * SUM_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        end.asIntBuffer().put(sums);
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer rest = PooledBuffer.view(data);
            int limit = rest.limit();
            while (rest.position() < limit) {
                rest.limit(rest.isDirect() ? limit : Math.min(limit, rest.position() + STEP));
                out.write(rest);
            }
            while (end.hasRemaining()) {
                out.write(end);
            }
            if (sync) {
                out.force(false);
            }
        }
    }

    /** Returns the size of the file for data of a length. */
    static long fileBytes(int dataBytes) {
        return dataBytes + (long) Math.ceilDiv(dataBytes, Bytes.CRC_BLOCK_BYTES) * SUM_BYTES;
    }

    /**
     * Reads a whole file with little memory.
     *
     * @throws StoreException if it is damaged, or has data of another length
     */
    static void verify(Path file, int dataBytes) throws IOException {
        if (Files.size(file) != fileBytes(dataBytes)) {
            throw new StoreException("the file '" + file + "' is damaged: its size is wrong");
        }
        for (int from = 0; from < dataBytes; from += STEP) {
            read(file, from, STEP, DataBufferPool.NONE);
        }
    }

    /**
     * Returns up to {@code length} bytes from {@code from} on, in a buffer of the pool if it has one.
     *
     * @throws StoreException if they are damaged
     */
    static Bytes read(Path file, int from, int length, DataBufferPool buffers) throws IOException {
        try (FileChannel in = FileChannel.open(file)) {
            long fileSize = in.size();
            int blocks = Math.toIntExact(
                    (fileSize + Bytes.CRC_BLOCK_BYTES + SUM_BYTES - 1) / (Bytes.CRC_BLOCK_BYTES + SUM_BYTES));
            int size = Math.toIntExact(fileSize - (long) blocks * SUM_BYTES);
            if (from >= size || length == 0) {
                return Bytes.EMPTY;
            }
            int end = from + Math.min(length, size - from);
            int firstBlock = from / Bytes.CRC_BLOCK_BYTES;
            int lastBlock = (end - 1) / Bytes.CRC_BLOCK_BYTES;
            int start = firstBlock * Bytes.CRC_BLOCK_BYTES;
            ByteBuffer stored = ByteBuffer.allocate((lastBlock + 1 - firstBlock) * SUM_BYTES);
            read(in, size + firstBlock * SUM_BYTES, stored);
            int[] sums = new int[lastBlock + 1 - firstBlock];
            stored.flip().order(ByteOrder.LITTLE_ENDIAN).asIntBuffer().get(sums);
            Bytes data = read(in, start, Math.min(size, (lastBlock + 1) * Bytes.CRC_BLOCK_BYTES) - start, buffers);
            if (!Arrays.equals(sums, data.sums())) {
                throw new StoreException("the file '" + file + "' is damaged: its checksum is wrong");
            }
            return data.slice(from - start, end - from);
        }
    }

    private static Bytes read(FileChannel in, int at, int length, DataBufferPool buffers) throws IOException {
        Bytes pooled = buffers.acquire(length);
        Bytes data = pooled != null ? pooled : Bytes.zeros(length);
        ByteBuffer view = PooledBuffer.view(data);
        for (int done = 0; done < length; done += STEP) {
            int step = Math.min(STEP, length - done);
            read(in, at + done, view.slice(done, step));
            PooledBuffer.filled(data, done + step);
        }
        return data;
    }

    private static void read(FileChannel in, long at, ByteBuffer into) throws IOException {
        while (into.hasRemaining()) {
            if (in.read(into, at + into.position()) < 0) {
                throw new IOException("the file ends early");
            }
        }
    }
}
