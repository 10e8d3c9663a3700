package io.spirula.common.admin.http;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.ReactorLink;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The body of a response that is read from an input stream, as fast as the client takes it.
 *
 * @param reader the link to the threads on which the stream may block
 * @param onClose runs on the reactor when the body is no longer needed
 */
record InputStreamSource(InputStream stream, ReactorLink reader, Runnable onClose) implements ByteSource {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingHttpPort.class);

    /** Pieces are small, because Netty copies them to direct memory, which the daemon's messengers need. */
    private static final int PIECE_BYTES = 32 << 10;

    @Override
    public CompletableFuture<Bytes> next() {
        return reader.call(() -> {
            try {
                byte[] piece = new byte[PIECE_BYTES];
                return CompletableFuture.completedFuture(Bytes.wrap(piece, 0, Math.max(0, stream.read(piece))));
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        });
    }

    @Override
    public void close() {
        onClose.run();
        reader.execute(() -> close(stream));
    }

    static void close(InputStream body) {
        try {
            body.close();
        } catch (IOException e) {
            LOG.warn("cannot close the body of a response: {}", e.getMessage());
        }
    }
}
