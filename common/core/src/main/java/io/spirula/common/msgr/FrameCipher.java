package io.spirula.common.msgr;

import io.spirula.common.crypto.AesGcm;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.ScatteredBytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * Encrypts or decrypts one direction of a secure connection by AES-128-GCM with an incremented nonce. Ceph:
 * crypto_onwire.cc, with msgr2.1's nonce.
 */
final class FrameCipher {
    static final int TAG_BYTES = AesGcm.TAG_BYTES;
    static final int BLOCK_BYTES = AesGcm.BLOCK_BYTES;

    private static final int KEY_BYTES = 16;
    private static final int NONCE_BYTES = AesGcm.NONCE_BYTES;
    private static final byte[] PADDING = new byte[BLOCK_BYTES];

    /** The most bytes that are encrypted before the link gets them, while they are still in the CPU cache. */
    private static final int STEP_BYTES = 32 << 10;

    /** The room for the bytes that the cipher holds back, and for the tag. */
    private static final int RESERVE_BYTES = BLOCK_BYTES + TAG_BYTES;

    private static final VarHandle U64 = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final AesGcm cipher;
    private final byte[] nonce;
    private final long firstCounter;
    private boolean firstUsed;

    /** The encrypted bytes that the link has yet to get. */
    private ByteBuffer output = ByteBuffer.allocate(0);

    private FrameCipher(byte[] secret, int nonceAt) {
        cipher = new AesGcm(Arrays.copyOf(secret, KEY_BYTES));
        nonce = Arrays.copyOfRange(secret, nonceAt, nonceAt + NONCE_BYTES);
        firstCounter = (long) U64.get(nonce, 4);
    }

    /**
     * Creates the cipher for received frames. The secret consists of the key, the nonce for frames to the connecting
     * side, and the nonce for frames from it.
     */
    static FrameCipher receiving(Bytes secret, boolean connecting) {
        return new FrameCipher(checked(secret), connecting ? KEY_BYTES : KEY_BYTES + NONCE_BYTES);
    }

    static FrameCipher sending(Bytes secret, boolean connecting) {
        return new FrameCipher(checked(secret), connecting ? KEY_BYTES + NONCE_BYTES : KEY_BYTES);
    }

    private static byte[] checked(Bytes secret) {
        if (secret.size() < KEY_BYTES + 2 * NONCE_BYTES) {
            throw new MalformedInput("a connection secret of " + secret.size() + " bytes for the secure mode");
        }
        return secret.toArray();
    }

    static int padded(int length) {
        return (length + BLOCK_BYTES - 1) & -BLOCK_BYTES;
    }

    /** Writes one encrypted block: the segments, each padded with zeros, and the authentication tag. */
    void seal(Transport.ByteSink link, Bytes... segments) {
        long length = 0;
        for (Bytes segment : segments) {
            length += padded(segment.size());
        }
        int capacity = (int) Math.min(length, STEP_BYTES) + RESERVE_BYTES;
        if (output.capacity() < capacity) {
            output = ByteBuffer.allocate(capacity);
        }
        cipher.begin(nextNonce(), length);
        for (Bytes segment : segments) {
            ScatteredBytes.visit(segment, (view, from, count) -> encrypt(link, view, from, count));
            encrypt(link, ByteBuffer.wrap(PADDING), 0, padded(segment.size()) - segment.size());
        }
        cipher.finish(output);
        drain(link);
    }

    private void encrypt(Transport.ByteSink link, ByteBuffer view, int from, int length) {
        for (int at = from, end = from + length; at < end; ) {
            if (output.remaining() <= RESERVE_BYTES) {
                drain(link);
            }
            int step = Math.min(end - at, output.remaining() - RESERVE_BYTES);
            cipher.update(view.limit(at + step).position(at), output);
            at += step;
        }
    }

    private void drain(Transport.ByteSink link) {
        link.write(output.array(), 0, output.position());
        output.clear();
    }

    /**
     * Decrypts one block in place. Its last part ends with the authentication tag, and is shortened by that.
     *
     * @throws MalformedInput if the block is not authentic
     */
    void open(ByteBuffer... parts) {
        ByteBuffer last = parts[parts.length - 1];
        ByteBuffer tag = last.slice(last.limit() - TAG_BYTES, TAG_BYTES);
        last.limit(last.limit() - TAG_BYTES);
        List<ByteBuffer> block = List.of(parts);
        if (!cipher.decrypt(nextNonce(), block, tag, block)) {
            throw new MalformedInput("a frame that does not decrypt");
        }
    }

    private byte[] nextNonce() {
        long counter = (long) U64.get(nonce, 4);
        if (counter == firstCounter) {
            if (firstUsed) {
                throw new MalformedInput("the connection has used up its nonces");
            }
            firstUsed = true;
        }
        byte[] next = nonce.clone();
        U64.set(nonce, 4, counter + 1);
        return next;
    }
}
