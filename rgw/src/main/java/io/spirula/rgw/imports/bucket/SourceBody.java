package io.spirula.rgw.imports.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.AbstractByteSource;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import java.io.EOFException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The data of an object or a part as it arrives from the source. Fails unless it has the expected length. */
final class SourceBody extends AbstractByteSource {
    /** The size of the pieces for a reader that offers no space. */
    private static final int PIECE_BYTES = 256 << 10;

    private static final int FIRST_PIECE_BYTES = 128 << 10;

    private final ImportContext context;
    private final ImportReport report;
    private final SourceServer.Answer in;
    private final boolean isLast;
    private final Map<ChecksumAlgorithm, RunningChecksum> running = new EnumMap<>(ChecksumAlgorithm.class);
    private long leftBytes;
    private Bytes first;

    /**
     * Reads the first piece on the calling thread, so that a small object needs no other one.
     *
     * @param isLast whether the answer must end after these bytes
     */
    SourceBody(
            ImportContext context,
            ImportReport report,
            SourceServer.Answer in,
            long lengthBytes,
            boolean isLast,
            Set<ChecksumAlgorithm> wanted) {
        this.context = context;
        this.report = report;
        this.in = in;
        this.isLast = isLast;
        wanted.forEach(algorithm -> running.put(algorithm, algorithm.start()));
        leftBytes = lengthBytes;
        first = receive(ByteBuffer.allocate(Math.clamp(leftBytes, 0, FIRST_PIECE_BYTES)));
    }

    @Override
    protected CompletableFuture<Bytes> read() {
        return readInto(ByteBuffer.allocate(0));
    }

    /** Fills all of the space in one step, because each step changes the thread twice. */
    @Override
    protected CompletableFuture<Bytes> readInto(ByteBuffer space) {
        Bytes ready = first;
        first = Bytes.EMPTY;
        if (!ready.isEmpty() || leftBytes <= 0) {
            return CompletableFuture.completedFuture(ready);
        }
        return context.offReactor(() -> receive(
                space.hasRemaining()
                        ? space.slice(space.position(), Math.clamp(leftBytes, 0, space.remaining()))
                        : ByteBuffer.allocate(Math.clamp(leftBytes, 0, PIECE_BYTES))));
    }

    private Bytes receive(ByteBuffer target) {
        while (target.hasRemaining()) {
            report.requireRunning();
            Bytes data = in.read(target.remaining());
            if (data.isEmpty()) {
                throw SourceServer.failure(new EOFException("the data ends early"));
            }
            target.put(data.backingArray(), data.backingOffset(), data.size());
            leftBytes -= data.size();
            report.received(data.size());
        }
        if (leftBytes == 0 && isLast && !in.read(1).isEmpty()) {
            throw new S3ClientException("the source sends more data than it has announced");
        }
        Bytes piece = ByteSource.viewOf(target.flip());
        running.values().forEach(checksum -> checksum.update(piece));
        return piece;
    }

    /** Returns the checksums in base64 by the names of their algorithms. Must be called once, after the end. */
    Map<String, String> checksums() {
        Map<String, String> values = new TreeMap<>();
        running.forEach((algorithm, sum) -> values.put(
                algorithm.name(), Base64.getEncoder().encodeToString(sum.value().toArray())));
        return values;
    }
}
