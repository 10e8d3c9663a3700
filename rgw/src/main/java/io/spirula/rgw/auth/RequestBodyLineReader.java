package io.spirula.rgw.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads lines and byte ranges from a request body, across the boundaries of its buffers. */
final class RequestBodyLineReader {
    private static final int LINE_READ_BYTES = 512;

    private final ByteSource in;
    private Bytes ahead = Bytes.EMPTY;
    private boolean ended;

    RequestBodyLineReader(ByteSource in) {
        this.in = in;
    }

    /** Returns at least one and at most {@code max} bytes, or none at the end of the stream. */
    CompletableFuture<Bytes> read(long max) {
        return fill().thenApply(more -> take((int) Math.min(max, ahead.size())));
    }

    /** Returns bytes like {@link #read}, and may put them into {@code space} as {@link ByteSource#nextInto} does. */
    CompletableFuture<Bytes> readInto(ByteBuffer space, long max) {
        if (ended || !ahead.isEmpty() || !space.hasRemaining()) {
            return read(max);
        }
        return in.nextInto(space.slice(space.position(), (int) Math.min(max, space.remaining())))
                .thenApply(piece -> {
                    arrived(piece);
                    return take((int) Math.min(max, ahead.size()));
                });
    }

    /**
     * Returns the next line without its end, or null at the end of the stream. The last line needs no end.
     *
     * @param max the largest length in bytes
     * @param tooLong the error for a longer line
     */
    CompletableFuture<@Nullable String> line(int max, S3Error tooLong) {
        return fillForLine()
                .thenCompose(more -> more ? restOfLine(max, tooLong) : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<String> restOfLine(int max, S3Error tooLong) {
        ByteArrayOutputStream line = new ByteArrayOutputStream(128);
        return AsyncLoop.whileTrue(() -> fillForLine().thenApply(more -> more && !takeLine(line, max, tooLong)))
                .thenApply(done -> text(line.toByteArray()));
    }

    /** Appends the buffered bytes to {@code line}, up to the next line feed. Returns whether the line is complete. */
    private boolean takeLine(ByteArrayOutputStream line, int max, S3Error tooLong) {
        int end = 0;
        while (end < ahead.size() && ahead.get(end) != '\n') {
            end++;
        }
        if (line.size() + end > max) {
            throw new S3Exception(tooLong);
        }
        boolean isComplete = end < ahead.size();
        line.writeBytes(take(end).toReadOnlyArray());
        if (isComplete) {
            take(1);
        }
        return isComplete;
    }

    /**
     * Returns the next data before a delimiter, or no bytes when the delimiter has been reached, which is skipped.
     *
     * @param delimiter a sequence whose first byte does not occur again in it
     * @param missing the error if the stream ends without the delimiter
     */
    CompletableFuture<Bytes> readUntil(Bytes delimiter, S3Error missing) {
        return fill().thenCompose(more -> {
            if (!more) {
                throw new S3Exception(missing);
            }
            int match = indexOf(delimiter);
            if (match > 0 || ahead.size() >= delimiter.size()) {
                Bytes data = take(match);
                if (data.isEmpty()) {
                    take(delimiter.size());
                }
                return CompletableFuture.completedFuture(data);
            }
            Bytes begun = ahead;
            return in.next().thenCompose(piece -> {
                ended = piece.isEmpty();
                ahead = Bytes.concat(List.of(begun, piece));
                return readUntil(delimiter, missing);
            });
        });
    }

    /**
     * Returns the offset of the delimiter in the buffer, or of a prefix of it at the buffer's end; else the buffer's
     * size.
     */
    private int indexOf(Bytes delimiter) {
        byte[] array = ahead.backingArray();
        int from = ahead.backingOffset();
        byte first = delimiter.get(0);
        for (int i = 0; i < ahead.size(); i++) {
            if (array[from + i] == first) {
                int length = Math.min(delimiter.size(), ahead.size() - i);
                if (delimiter.startsWith(ahead.slice(i, length))) {
                    return i;
                }
            }
        }
        return ahead.size();
    }

    private static String text(byte[] line) {
        int length = line.length > 0 && line[line.length - 1] == '\r' ? line.length - 1 : line.length;
        return new String(line, 0, length, StandardCharsets.ISO_8859_1);
    }

    /** Reads from the stream if the buffer is empty. Returns false at the end of the stream. */
    private CompletableFuture<Boolean> fill() {
        return fill(in::next);
    }

    /** Reads only a few bytes, so that large data after the line can go to its place without a copy in the heap. */
    private CompletableFuture<Boolean> fillForLine() {
        return fill(() -> in.nextInto(ByteBuffer.allocate(LINE_READ_BYTES)));
    }

    private CompletableFuture<Boolean> fill(Supplier<CompletableFuture<Bytes>> read) {
        return ended || !ahead.isEmpty()
                ? CompletableFuture.completedFuture(!ended)
                : read.get().thenApply(this::arrived);
    }

    private boolean arrived(Bytes piece) {
        ahead = piece;
        ended = piece.isEmpty();
        return !ended;
    }

    private Bytes take(int size) {
        Bytes taken = ahead.slice(0, size);
        ahead = ahead.slice(size, ahead.size() - size);
        return taken;
    }

    void close() {
        in.close();
    }
}
