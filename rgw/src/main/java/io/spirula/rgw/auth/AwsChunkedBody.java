package io.spirula.rgw.auth;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.AbstractByteSource;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.S3Error;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a body in the encoding aws-chunked: chunks of {@code SIZE[;chunk-signature=SIGNATURE]}, a line end, the data
 * and a line end; the last chunk has the size 0, and the lines of the trailer follow it. Data is passed on before its
 * chunk's signature has arrived, so that large chunks need no memory. The stream fails if the signature is wrong.
 */
final class AwsChunkedBody extends AbstractByteSource {
    static final String WRONG_LENGTH = "The body's length differs from x-amz-decoded-content-length.";

    private static final int HEADER_MAX = 256;
    private static final int TRAILER_LINE_MAX = 2048;
    private static final int TRAILER_LINES_MAX = 32;
    private static final Pattern SIZE = Pattern.compile("[0-9a-fA-F]{1,12}");
    private static final String SIGNATURE = "chunk-signature=";
    private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";

    private final RequestBodyLineReader in;
    private final @Nullable ChunkSignatures signatures;
    private final Set<String> announced = new HashSet<>();
    private final Headers trailer;
    private final long length;

    private long position;
    private long left;
    private boolean inChunk;
    private String signature = "";
    private int trailerLines;
    private boolean trailerSigned;

    /**
     * Creates a stream that decodes the aws-chunked body {@code in}.
     *
     * @param signatures checks the signatures; null if the chunks have none
     * @param headers the request's headers, which name the trailer's fields
     * @param trailer gets the trailer's fields
     * @param length the length of the decoded body; -1 if it is not known
     */
    AwsChunkedBody(ByteSource in, @Nullable ChunkSignatures signatures, Headers headers, Headers trailer, long length) {
        this.in = new RequestBodyLineReader(in);
        this.signatures = signatures;
        this.trailer = trailer;
        this.length = length;
        for (String names : headers.all("x-amz-trailer")) {
            for (String name : names.toLowerCase(Locale.ROOT).split(",")) {
                announced.add(name.strip());
            }
        }
    }

    @Override
    protected CompletableFuture<Bytes> read() {
        return readInto(ByteBuffer.allocate(0));
    }

    @Override
    protected CompletableFuture<Bytes> readInto(ByteBuffer space) {
        return left > 0 ? data(space) : chunk(space);
    }

    private CompletableFuture<Bytes> data(ByteBuffer space) {
        return in.readInto(space, left).thenApply(data -> {
            S3Error.INCOMPLETE_BODY.throwIf(data.isEmpty());
            if (signatures != null) {
                signatures.update(data);
            }
            left -= data.size();
            position += data.size();
            return data;
        });
    }

    /** Ends the current chunk, if there is one, and begins the next one. */
    private CompletableFuture<Bytes> chunk(ByteBuffer space) {
        CompletableFuture<@Nullable String> header = inChunk
                ? headerLine().thenCompose(rest -> {
                    if (rest == null || !rest.isEmpty()) {
                        throw S3Error.INCOMPLETE_BODY.exception();
                    }
                    endChunk();
                    return headerLine();
                })
                : headerLine();
        return header.thenCompose(line -> {
            begin(line);
            return left > 0 ? data(space) : trailer();
        });
    }

    private CompletableFuture<@Nullable String> headerLine() {
        return in.line(HEADER_MAX, S3Error.INCOMPLETE_BODY);
    }

    private void begin(@Nullable String line) {
        String size = line == null ? "" : line;
        signature = "";
        int semicolon = size.indexOf(';');
        if (semicolon >= 0) {
            String extension = size.substring(semicolon + 1).strip();
            signature = extension.startsWith(SIGNATURE) ? extension.substring(SIGNATURE.length()) : "";
            size = size.substring(0, semicolon);
        }
        if (!SIZE.matcher(size.strip()).matches()) {
            throw S3Error.INCOMPLETE_BODY.exception("A chunk's header is malformed or missing.");
        }
        left = Long.parseLong(size.strip(), 16);
        inChunk = true;
        if (length >= 0 && (position + left > length || left == 0 && position < length)) {
            throw S3Error.INCOMPLETE_BODY.exception(WRONG_LENGTH);
        }
    }

    private void endChunk() {
        if (signatures != null) {
            signatures.endChunk(signature);
        }
    }

    /** Reads the rest of the stream, which consists of the trailer and empty lines. */
    private CompletableFuture<Bytes> trailer() {
        endChunk();
        return AsyncLoop.whileTrue(() -> in.line(TRAILER_LINE_MAX, S3Error.MALFORMED_TRAILER)
                        .thenApply(line -> {
                            if (line == null) {
                                return false;
                            }
                            if (++trailerLines > TRAILER_LINES_MAX) {
                                throw S3Error.MALFORMED_TRAILER.exception();
                            }
                            if (!line.isEmpty()) {
                                field(line);
                            }
                            return true;
                        }))
                .thenApply(done -> {
                    if (!announced.isEmpty()
                            || signatures != null
                                    && !trailerSigned
                                    && !trailer.names().isEmpty()) {
                        throw S3Error.MALFORMED_TRAILER.exception();
                    }
                    return Bytes.EMPTY;
                });
    }

    private void field(String line) {
        int colon = line.indexOf(':');
        String name = colon < 0 ? "" : line.substring(0, colon).strip().toLowerCase(Locale.ROOT);
        String value = line.substring(colon + 1).strip();
        if (signatures != null && name.equals(TRAILER_SIGNATURE) && !trailerSigned) {
            signatures.endTrailer(value);
            trailerSigned = true;
        } else if (announced.remove(name) && !trailerSigned) {
            if (signatures != null) {
                signatures.update(Bytes.of(name + ":" + value + "\n"));
            }
            trailer.add(name, value);
        } else {
            throw S3Error.MALFORMED_TRAILER.exception();
        }
    }

    @Override
    public void close() {
        in.close();
    }
}
