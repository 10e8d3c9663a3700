package io.spirula.common.crypto;

import static java.util.Objects.requireNonNull;

import java.lang.invoke.MethodHandle;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The AES-GCM of the system's OpenSSL 3. The first use of this class loads the library. */
final class OpenSslGcm implements GcmEngine {
    private static final String LIBRARY = "libcrypto.so.3";
    private static final long NULL = 0;
    private static final int DECRYPT = 0;
    private static final int ENCRYPT = 1;
    private static final int EVP_CTRL_AEAD_GET_TAG = 0x10;
    private static final int EVP_CTRL_AEAD_SET_TAG = 0x11;

    /** The most bytes of one call, which delays a garbage collection by about 0.1 ms. */
    private static final int STEP_BYTES = 256 << 10;

    private static final Cleaner CLEANER = Cleaner.create();
    private static final @Nullable Evp EVP = load();

    /** The functions of OpenSSL's EVP interface. The JIT compiler treats the fields of a record as constants. */
    private record Evp(
            long aes128,
            long aes256,
            MethodHandle newContext,
            MethodHandle freeContext,
            MethodHandle init,
            MethodHandle update,
            MethodHandle finish,
            MethodHandle control) {}

    private interface NativeCall {
        int run(Evp evp) throws Throwable;
    }

    private final long context;
    private final Buffer key;

    /** Receives the length of each output. In this mode, it is that of the input. */
    private final Buffer written = ByteBuffer.allocate(Integer.BYTES);

    OpenSslGcm(byte[] key) {
        this(requireNonNull(EVP), key);
    }

    private OpenSslGcm(Evp evp, byte[] secret) {
        key = ByteBuffer.wrap(secret);
        try {
            long created = (long) evp.newContext.invokeExact();
            check(created != NULL);
            context = created;
            CLEANER.register(this, () -> free(evp, created));
            long cipher = secret.length == 32 ? evp.aes256 : evp.aes128;
            Buffer nonce = ByteBuffer.allocate(AesGcm.NONCE_BYTES);
            check((int) evp.init.invokeExact(context, cipher, NULL, key, nonce, DECRYPT) == 1);
        } catch (Throwable e) {
            throw unchecked(e);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    static boolean isAvailable() {
        return EVP != null;
    }

    private static @Nullable Evp load() {
        try {
            NativeLibrary library = new NativeLibrary(LIBRARY);
            Evp evp = new Evp(
                    (long) library.function("EVP_aes_128_gcm", long.class).invokeExact(),
                    (long) library.function("EVP_aes_256_gcm", long.class).invokeExact(),
                    library.function("EVP_CIPHER_CTX_new", long.class),
                    library.function("EVP_CIPHER_CTX_free", void.class, long.class),
                    library.function(
                            "EVP_CipherInit_ex",
                            int.class,
                            long.class,
                            long.class,
                            long.class,
                            Buffer.class,
                            Buffer.class,
                            int.class),
                    library.function(
                            "EVP_CipherUpdate",
                            int.class,
                            long.class,
                            Buffer.class,
                            Buffer.class,
                            Buffer.class,
                            int.class),
                    library.function("EVP_CipherFinal_ex", int.class, long.class, Buffer.class, Buffer.class),
                    library.function("EVP_CIPHER_CTX_ctrl", int.class, long.class, int.class, int.class, Buffer.class));
            var unused = new OpenSslGcm(evp, new byte[16]); // The system's configuration may provide no such cipher.
            return evp;
        } catch (Throwable e) {
            LoggerFactory.getLogger(OpenSslGcm.class)
                    .info(
                            "encrypting with the JDK, which is slower, because {} cannot be used: {}",
                            LIBRARY,
                            Objects.requireNonNullElse(e.getCause(), e).getMessage());
            return null;
        }
    }

    private static void free(Evp evp, long context) {
        try {
            evp.freeContext.invokeExact(context);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    @Override
    public void begin(byte[] nonce) {
        init(ByteBuffer.wrap(nonce), ENCRYPT);
    }

    private void init(Buffer nonce, int direction) {
        check(succeeds(evp -> (int) evp.init.invokeExact(context, NULL, NULL, key, nonce, direction)));
    }

    @Override
    public void update(ByteBuffer in, ByteBuffer out) {
        checkRoom(out, in.remaining());
        while (in.hasRemaining()) {
            int step = Math.min(STEP_BYTES, in.remaining());
            check(succeeds(evp -> (int) evp.update.invokeExact(context, (Buffer) out, written, (Buffer) in, step)));
            in.position(in.position() + step);
            out.position(out.position() + step);
        }
    }

    @Override
    public void finish(ByteBuffer out) {
        checkRoom(out, AesGcm.TAG_BYTES);
        check(end());
        transferTag(EVP_CTRL_AEAD_GET_TAG, out);
        out.position(out.position() + AesGcm.TAG_BYTES);
    }

    @Override
    public boolean decrypt(byte[] nonce, List<ByteBuffer> sealed, ByteBuffer tag, List<ByteBuffer> out) {
        init(ByteBuffer.wrap(nonce), DECRYPT);
        for (int i = 0; i < sealed.size(); i++) {
            update(sealed.get(i).duplicate(), out.get(i).duplicate());
        }
        transferTag(EVP_CTRL_AEAD_SET_TAG, tag);
        return end();
    }

    /** Computes or verifies the tag. In this mode, the function has no output. */
    private boolean end() {
        return succeeds(evp -> (int) evp.finish.invokeExact(context, written, written));
    }

    private void transferTag(int command, Buffer tag) {
        check(succeeds(evp -> (int) evp.control.invokeExact(context, command, AesGcm.TAG_BYTES, tag)));
    }

    private boolean succeeds(NativeCall call) {
        try {
            return call.run(requireNonNull(EVP)) == 1;
        } catch (Throwable e) {
            throw unchecked(e);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private static void checkRoom(ByteBuffer out, int bytes) {
        if (out.isReadOnly() || out.remaining() < bytes) {
            throw new IllegalStateException("the output buffer cannot take " + bytes + " bytes");
        }
    }

    private static void check(boolean succeeded) {
        if (!succeeded) {
            throw new IllegalStateException("OpenSSL's AES-GCM has failed");
        }
    }

    private static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
    }
}
