package io.spirula.common.crypto;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts messages with one AES key in Galois/Counter Mode, on or off the heap. Not thread-safe.
 *
 * <p>The JDK's AES-GCM is dozens of times slower than the processor until it has been called thousands of times, which
 * takes gigabytes of large messages. So a process that has bulk data changes to the system's OpenSSL, if it can.
 * Others, such as short commands, save the time for loading it. The results are the same with both.
 */
public final class AesGcm {
    public static final int NONCE_BYTES = 12;
    public static final int TAG_BYTES = 16;
    public static final int BLOCK_BYTES = 16;

    /** The smallest message that counts as bulk data. */
    private static final int BULK_MESSAGE_BYTES = 4 << 10;

    /** The bulk data that the process may still pass to the JDK. It takes about as long as loading OpenSSL. */
    private static final AtomicLong BYTES_BEFORE_OPENSSL = new AtomicLong(4 << 20);

    /** The size in bytes from which one message is enough to load OpenSSL. */
    private static volatile long loadingMessageBytes = Long.MAX_VALUE;

    /**
     * Whether bulk data has loaded OpenSSL. Small messages then use it, too, so the JDK's cipher needs no compiling.
     */
    private static volatile boolean isOpenSslLoaded;

    private final byte[] key;
    private @Nullable GcmEngine engine;

    /**
     * Creates a cipher.
     *
     * @throws IllegalArgumentException unless the key has 16 or 32 bytes
     */
    public AesGcm(byte[] key) {
        if (key.length != 16 && key.length != 32) {
            throw new IllegalArgumentException("an AES key of " + key.length + " bytes");
        }
        this.key = key.clone();
    }

    /** Makes this process load OpenSSL at its first message of 64 KiB, as suits a daemon that serves data. */
    public static void expectBulkData() {
        loadingMessageBytes = 64 << 10;
    }

    /**
     * Begins to encrypt a message.
     *
     * @param nonce 12 bytes that no other message with this key has
     * @param length the approximate length of the message in bytes
     */
    public void begin(byte[] nonce, long length) {
        engineFor(nonce, length).begin(nonce);
    }

    /**
     * Encrypts the next part of the message, and advances both buffers. Less than a block may be held back until the
     * next call, so {@code out} needs room for that, too.
     */
    public void update(ByteBuffer plain, ByteBuffer out) {
        requireNonNull(engine).update(plain, out);
    }

    /** Appends the bytes that were held back, and the authentication tag. */
    public void finish(ByteBuffer out) {
        requireNonNull(engine).finish(out);
    }

    /**
     * Decrypts a message that consists of the remaining bytes of several buffers. Changes no buffer's position.
     *
     * @param out a buffer for each one of {@code sealed}: the same buffer, or one that does not overlap it
     * @return whether the message is authentic. If not, the contents of {@code out} must not be used.
     */
    public boolean decrypt(byte[] nonce, List<ByteBuffer> sealed, ByteBuffer tag, List<ByteBuffer> out) {
        return tag.remaining() == TAG_BYTES
                && engineFor(nonce, lengthOf(sealed)).decrypt(nonce, sealed, tag, out);
    }

    static int lengthOf(List<ByteBuffer> parts) {
        int length = 0;
        for (ByteBuffer part : parts) {
            length = Math.addExact(length, part.remaining());
        }
        return length;
    }

    GcmEngine engineFor(byte[] nonce, long length) {
        if (nonce.length != NONCE_BYTES) {
            throw new IllegalArgumentException("a nonce of " + nonce.length + " bytes");
        }
        if (length >= loadingMessageBytes && BYTES_BEFORE_OPENSSL.get() > 0) {
            BYTES_BEFORE_OPENSSL.set(0);
        }
        if (!isOpenSslLoaded && length >= BULK_MESSAGE_BYTES && BYTES_BEFORE_OPENSSL.addAndGet(-length) <= 0) {
            isOpenSslLoaded = OpenSslGcm.isAvailable();
            if (!isOpenSslLoaded) {
                JdkGcm.warmUp(length);
            }
        }
        if (isOpenSslLoaded && !(engine instanceof OpenSslGcm)) {
            engine = new OpenSslGcm(key);
        }
        if (engine == null) {
            engine = new JdkGcm(key);
        }
        return engine;
    }
}
