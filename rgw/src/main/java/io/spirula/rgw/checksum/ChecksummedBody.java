package io.spirula.rgw.checksum;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A request's body whose checksums are computed while it is read. At its end, the stream fails with BadDigest if one of
 * them differs from the checksum that the request declares, in Content-MD5, in a header {@code x-amz-checksum-*} or in
 * a trailer.
 */
public final class ChecksummedBody implements ByteSource {
    private final Map<ChecksumAlgorithm, RunningChecksum> running = new EnumMap<>(ChecksumAlgorithm.class);
    private final Map<ChecksumAlgorithm, Bytes> values = new EnumMap<>(ChecksumAlgorithm.class);
    private final ByteSource verified;
    private final @Nullable Bytes contentMd5;
    private final boolean checksMd5;
    private final @Nullable DeclaredChecksum declared;
    private final Headers trailer;

    /**
     * Creates the stream.
     *
     * @param headers the request's headers
     * @param trailer the trailer, which is complete when {@code body} has ended
     * @param wanted the algorithms to compute beside those that the request needs
     * @throws S3Exception if a header is malformed
     */
    public ChecksummedBody(ByteSource body, Headers headers, Headers trailer, Collection<ChecksumAlgorithm> wanted) {
        this(body, headers, trailer, wanted, true);
    }

    /**
     * Returns a verifying stream for object data. Content-MD5 is not checked here, to avoid hashing twice: the caller
     * passes the MD5 that it computes for the ETag to {@link #checkMd5}.
     */
    public static ChecksummedBody ofObject(
            ByteSource body, Headers headers, Headers trailer, Collection<ChecksumAlgorithm> wanted) {
        return new ChecksummedBody(body, headers, trailer, wanted, false);
    }

    private ChecksummedBody(
            ByteSource body,
            Headers headers,
            Headers trailer,
            Collection<ChecksumAlgorithm> wanted,
            boolean checksMd5) {
        this.checksMd5 = checksMd5;
        this.contentMd5 = contentMd5(headers);
        this.declared = DeclaredChecksum.of(headers);
        this.trailer = trailer;
        wanted.forEach(this::compute);
        if (contentMd5 != null && checksMd5) {
            compute(ChecksumAlgorithm.MD5);
        }
        if (declared != null) {
            compute(declared.algorithm());
        }
        this.verified = new VerifyingByteSource(body, this::update, this::check);
    }

    private void compute(ChecksumAlgorithm algorithm) {
        running.computeIfAbsent(algorithm, ChecksumAlgorithm::start);
    }

    private static @Nullable Bytes contentMd5(Headers headers) {
        String text = headers.get("content-md5");
        if (text == null) {
            return null;
        }
        Bytes value = DeclaredChecksum.decoded(text, ChecksumAlgorithm.MD5.size());
        if (value == null) {
            throw S3Error.INVALID_DIGEST.exception().with("Content-MD5", text);
        }
        return value;
    }

    /** Returns the algorithm of the checksum that the request declares, or null if it declares none. */
    public @Nullable ChecksumAlgorithm declared() {
        return declared == null ? null : declared.algorithm();
    }

    /** Returns a checksum of the whole body. The stream must have ended, and must have been created to compute it. */
    public Bytes value(ChecksumAlgorithm algorithm) {
        Bytes value = values.get(algorithm);
        if (value == null) {
            throw new IllegalStateException("no " + algorithm);
        }
        return value;
    }

    private void update(Bytes piece) {
        running.values().forEach(checksum -> checksum.update(piece));
    }

    /**
     * Compares the MD5 of the whole body, in hexadecimal digits, with Content-MD5.
     *
     * @throws S3Exception with BadDigest if it differs
     */
    public void checkMd5(String md5) {
        if (contentMd5 != null && !contentMd5.hex().equals(md5)) {
            throw S3Error.BAD_DIGEST.exception("The Content-MD5 you specified did not match what we received.");
        }
    }

    private void check() {
        running.forEach((algorithm, checksum) -> values.put(algorithm, checksum.value()));
        if (contentMd5 != null && checksMd5) {
            checkMd5(value(ChecksumAlgorithm.MD5).hex());
        }
        if (declared != null) {
            ChecksumAlgorithm algorithm = declared.algorithm();
            Bytes expected = declared.value();
            if (expected == null) {
                String text = S3Error.MALFORMED_TRAILER.throwIfNull(trailer.get(algorithm.header()));
                expected = DeclaredChecksum.value(algorithm, text);
            }
            if (!expected.equals(value(algorithm))) {
                throw S3Error.BAD_DIGEST.exception(
                        "The " + algorithm + " you specified did not match the calculated checksum.");
            }
        }
    }

    @Override
    public CompletableFuture<Bytes> next() {
        return verified.next();
    }

    @Override
    public CompletableFuture<Bytes> nextInto(ByteBuffer space) {
        return verified.nextInto(space);
    }

    @Override
    public void close() {
        verified.close();
    }
}
