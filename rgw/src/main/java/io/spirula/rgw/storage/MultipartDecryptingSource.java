package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.DecryptedRange;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Decrypts a byte range of a multipart object. Each part is encrypted separately. */
final class MultipartDecryptingSource implements ByteSource {
    private final ObjectDataContext store;
    private final Iterator<UploadedPart> parts;
    private final DataKey dataKey;
    private long skip;
    private long left;
    private @Nullable ByteSource current;

    /**
     * Creates a stream of {@code length} decrypted bytes of a multipart object.
     *
     * @param from the first byte of the range, counted over all parts
     */
    MultipartDecryptingSource(
            ObjectDataContext store, List<UploadedPart> parts, DataKey dataKey, long from, long length) {
        this.store = store;
        this.parts = parts.iterator();
        this.dataKey = dataKey;
        this.skip = from;
        this.left = length;
    }

    @Override
    public CompletableFuture<Bytes> next() {
        ByteSource part = current == null ? open() : current;
        current = part;
        if (part == null) {
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        }
        return part.next().thenCompose(data -> {
            if (!data.isEmpty()) {
                return CompletableFuture.completedFuture(data);
            }
            part.close();
            current = null;
            return next();
        });
    }

    @Override
    public void close() {
        if (current != null) {
            current.close();
        }
    }

    /** Opens the portion of the range that lies in the next part. Returns null at the end of the range. */
    private @Nullable ByteSource open() {
        while (left > 0 && parts.hasNext()) {
            UploadedPart part = parts.next();
            if (skip < part.size()) {
                long from = skip;
                long length = Math.min(left, part.size() - from);
                skip = 0;
                left -= length;
                return new DecryptedRange(
                        dataKey.cipher(part.salt()),
                        store.driver().buffers(),
                        (sealedFrom, size) -> new BlobReader(store, part.blobs(), sealedFrom, size),
                        part.size(),
                        from,
                        length);
            }
            skip -= part.size();
        }
        return null;
    }
}
