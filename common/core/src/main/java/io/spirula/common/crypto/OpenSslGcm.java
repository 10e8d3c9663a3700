package io.spirula.common.crypto;

import static java.util.Objects.requireNonNull;

import java.lang.invoke.MethodHandle;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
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

    // Each message borrows a context of its thread. With one for each key, native memory would grow with the number of
    // objects and connections, because the garbage collector does not see it.
    private static final ThreadLocal<Deque<Context>> IDLE_128 = ThreadLocal.withInitial(ArrayDeque::new);
    private static final ThreadLocal<Deque<Context>> IDLE_256 = ThreadLocal.withInitial(ArrayDeque::new);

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
        int run(Evp evp, long context) throws Throwable;
    }

    /** An EVP_CIPHER_CTX for one size of keys. It is freed when its thread has ended or its message was abandoned. */
    private static final class Context {
        private final long address;

        Context(Evp evp, int keyBytes) {
            try {
                long created = (long) evp.newContext.invokeExact();
                check(created != NULL);
                address = created;
                CLEANER.register(this, () -> free(evp, created));
                long cipher = keyBytes == 32 ? evp.aes256 : evp.aes128;
                Buffer zeros = ByteBuffer.allocate(keyBytes);
                check((int) evp.init.invokeExact(address, cipher, NULL, zeros, zeros, DECRYPT) == 1);
            } catch (Throwable e) {
                throw unchecked(e);
            } finally {
                Reference.reachabilityFence(this);
            }
        }
    }

    private final Buffer key;

    /** Receives the length of each output. In this mode, it is that of the input. */
    private final Buffer written = ByteBuffer.allocate(Integer.BYTES);

    /** The context of the current message; null between messages. */
    private @Nullable Context borrowed;

    OpenSslGcm(byte[] key) {
        this.key = ByteBuffer.wrap(key);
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
            var unused = new Context(evp, 16); // The system's configuration may provide no such cipher.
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

    private Deque<Context> idle() {
        return (key.capacity() == 32 ? IDLE_256 : IDLE_128).get();
    }

    /** Returns the number of this thread's unused contexts for keys of this size. */
    int idleContexts() {
        return idle().size();
    }

    private void giveBack() {
        idle().push(requireNonNull(borrowed));
        borrowed = null;
    }

    private void init(Buffer nonce, int direction) {
        Context spare = idle().poll();
        borrowed = spare != null ? spare : new Context(requireNonNull(EVP), key.capacity());
        check(succeeds((evp, context) -> (int) evp.init.invokeExact(context, NULL, NULL, key, nonce, direction)));
    }

    @Override
    public void update(ByteBuffer in, ByteBuffer out) {
        checkRoom(out, in.remaining());
        while (in.hasRemaining()) {
            int step = Math.min(STEP_BYTES, in.remaining());
            check(succeeds(
                    (evp, context) -> (int) evp.update.invokeExact(context, (Buffer) out, written, (Buffer) in, step)));
            in.position(in.position() + step);
            out.position(out.position() + step);
        }
    }

    @Override
    public void finish(ByteBuffer out) {
        checkRoom(out, AesGcm.TAG_BYTES);
        check(end());
        transferTag(EVP_CTRL_AEAD_GET_TAG, out);
        giveBack();
        out.position(out.position() + AesGcm.TAG_BYTES);
    }

    @Override
    public boolean decrypt(byte[] nonce, List<ByteBuffer> sealed, ByteBuffer tag, List<ByteBuffer> out) {
        init(ByteBuffer.wrap(nonce), DECRYPT);
        for (int i = 0; i < sealed.size(); i++) {
            update(sealed.get(i).duplicate(), out.get(i).duplicate());
        }
        transferTag(EVP_CTRL_AEAD_SET_TAG, tag);
        boolean isAuthentic = end();
        giveBack();
        return isAuthentic;
    }

    /** Computes or verifies the tag. In this mode, the function has no output. */
    private boolean end() {
        return succeeds((evp, context) -> (int) evp.finish.invokeExact(context, written, written));
    }

    private void transferTag(int command, Buffer tag) {
        check(succeeds((evp, context) -> (int) evp.control.invokeExact(context, command, AesGcm.TAG_BYTES, tag)));
    }

    private boolean succeeds(NativeCall call) {
        Context context = requireNonNull(borrowed, "no message has begun");
        try {
            return call.run(requireNonNull(EVP), context.address) == 1;
        } catch (Throwable e) {
            throw unchecked(e);
        } finally {
            Reference.reachabilityFence(context);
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
