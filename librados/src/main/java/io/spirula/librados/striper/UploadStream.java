package io.spirula.librados.striper;

import io.spirula.common.types.Errno;
import io.spirula.librados.CallSeries;
import io.spirula.librados.RadosException;
import io.spirula.librados.call.Interrupts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The output stream of an upload. The object is complete when {@link #close} has returned. Until then no client can
 * read it, so {@link #flush} does nothing. Not safe for use by several threads.
 *
 * <p>Errors of the cluster are {@link IOException}s with a {@link RadosException} as their cause. After one, the upload
 * has been aborted, and {@link #close} throws as well.
 *
 * @see StripedObject#newOutputStream
 */
public final class UploadStream extends OutputStream {
    private final StripedParts parts;
    private final Upload upload;
    /** Whether {@link #close} completes the object. Otherwise the creator of this stream does. */
    private final boolean commitsAtClose;

    private boolean isClosed;
    private boolean hasEnded;
    private @Nullable RuntimeException failure;

    UploadStream(StripedParts parts, Upload upload, boolean commitsAtClose) {
        this.parts = parts;
        this.upload = upload;
        this.commitsAtClose = commitsAtClose;
    }

    @Override
    public void write(int value) throws IOException {
        space().put((byte) value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer source = ByteBuffer.wrap(bytes, offset, length);
        do {
            space();
            upload.blocks.put(source);
        } while (source.hasRemaining());
    }

    /** Returns a buffer with space for the next bytes. */
    ByteBuffer space() throws IOException {
        if (isClosed || hasEnded) {
            throw new IOException("the upload of " + parts + " has ended", failure);
        }
        if (upload.blocks.isFull()) {
            checked(() -> orAbort(() -> {
                parts.await(upload::send);
                upload.report();
                return true;
            }));
        }
        return upload.blocks.space();
    }

    /** Completes the object, and returns its size. */
    long commit() {
        if (hasEnded) {
            throw failure != null
                    ? failure
                    : RadosException.of(Errno.ECANCELED, "the upload of " + parts + " was aborted");
        }
        long size = orAbort(() -> parts.await(upload::commit));
        hasEnded = true;
        upload.report(size);
        return size;
    }

    private <T> T orAbort(Supplier<T> step) {
        try {
            if (Interrupts.isInterrupted()) {
                throw upload.interrupted();
            }
            return step.get();
        } catch (RuntimeException e) {
            failure = e;
            abort();
            throw e;
        }
    }

    /** Returns the exception with which a step of the upload has failed, or null. */
    @Nullable
    RuntimeException failure() {
        return failure;
    }

    /**
     * Ends the upload without completing the object, and removes what it has stored. Does nothing if the upload has
     * ended. Call this before {@link #close} if the source of the data fails.
     */
    public void abort() {
        if (!hasEnded) {
            hasEnded = true;
            CallSeries.awaitCleanup(parts.io, upload::abort);
        }
    }

    /**
     * Completes the object, unless the upload has been {@linkplain #abort aborted}. When this method returns, all data
     * is durable.
     *
     * @throws IOException if this step or an earlier write has failed
     */
    @Override
    public void close() throws IOException {
        if (!isClosed) {
            isClosed = true;
            if (commitsAtClose && (!hasEnded || failure != null)) {
                checked(this::commit);
            }
        }
    }

    /** Runs a call of the cluster, and wraps its failure as streams and channels need it. */
    static <T> T checked(Supplier<T> call) throws IOException {
        try {
            return call.get();
        } catch (RadosException e) {
            IOException wrapped =
                    e.is(Errno.EINTR) ? new InterruptedIOException(e.getMessage()) : new IOException(e.getMessage());
            wrapped.initCause(e);
            throw wrapped;
        }
    }
}
