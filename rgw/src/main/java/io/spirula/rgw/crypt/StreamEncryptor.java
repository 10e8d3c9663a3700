package io.spirula.rgw.crypt;

import io.spirula.common.encoding.Bytes;

/** Encrypts a stream incrementally, buffering data until a cipher chunk is full. */
public final class StreamEncryptor {
    private final ChunkCipher cipher;
    private final byte[] buffer = new byte[ChunkCipher.CHUNK_BYTES];
    private int buffered;
    private long chunk;

    public StreamEncryptor(ChunkCipher cipher) {
        this.cipher = cipher;
    }

    /** Takes the next piece and returns all chunks that are complete, encrypted. */
    public Bytes add(Bytes piece) {
        byte[] out = new byte[(buffered + piece.size()) / ChunkCipher.CHUNK_BYTES * ChunkCipher.SEALED_BYTES];
        int written = 0;
        for (int at = 0; at < piece.size(); ) {
            int length = Math.min(ChunkCipher.CHUNK_BYTES - buffered, piece.size() - at);
            piece.slice(at, length).copyTo(buffer, buffered);
            at += length;
            buffered += length;
            if (buffered == ChunkCipher.CHUNK_BYTES) {
                cipher.seal(chunk++, buffer, buffered, out, written);
                written += ChunkCipher.SEALED_BYTES;
                buffered = 0;
            }
        }
        return Bytes.wrap(out);
    }

    /** Returns the last chunk, encrypted, or nothing if there is none. */
    public Bytes finish() {
        byte[] out = new byte[(int) ChunkCipher.sealedLength(buffered)];
        if (buffered > 0) {
            cipher.seal(chunk++, buffer, buffered, out, 0);
            buffered = 0;
        }
        return Bytes.wrap(out);
    }
}
