package io.spirula.tools.s3import;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.stream.AbstractByteSource;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The data of an object or a part as it arrives from the source. Fails unless it has the expected length. */
final class SourceBody extends AbstractByteSource {
    private static final int PIECE_BYTES = 256 << 10;

    private final ImportContext context;
    private final ImportReport report;
    private final InputStream in;
    private final Map<ChecksumAlgorithm, RunningChecksum> running = new EnumMap<>(ChecksumAlgorithm.class);
    private long leftBytes;
    private Bytes first;

    /** Reads the first piece on the calling thread, so that a small object needs no other one. */
    SourceBody(
            ImportContext context,
            ImportReport report,
            InputStream in,
            long lengthBytes,
            Set<ChecksumAlgorithm> wanted) {
        this.context = context;
        this.report = report;
        this.in = in;
        wanted.forEach(algorithm -> running.put(algorithm, algorithm.start()));
        leftBytes = lengthBytes;
        first = receive();
    }

    @Override
    protected CompletableFuture<Bytes> read() {
        Bytes ready = first;
        first = Bytes.EMPTY;
        return ready.isEmpty() && leftBytes > 0
                ? context.offReactor(this::receive)
                : CompletableFuture.completedFuture(ready);
    }

    private Bytes receive() {
        report.requireRunning();
        byte[] data = new byte[Math.clamp(leftBytes, 0, PIECE_BYTES)];
        try {
            if (in.readNBytes(data, 0, data.length) < data.length) {
                throw new EOFException("the data ends early");
            }
            leftBytes -= data.length;
            if (leftBytes == 0 && in.read() >= 0) {
                throw SourceException.permanent("the source sends more data than it has announced");
            }
        } catch (IOException e) {
            throw SourceException.of(e);
        }
        Bytes piece = Bytes.wrap(data);
        running.values().forEach(checksum -> checksum.update(piece));
        report.received(data.length);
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
