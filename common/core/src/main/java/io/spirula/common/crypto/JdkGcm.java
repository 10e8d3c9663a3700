package io.spirula.common.crypto;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** The JDK's AES-GCM. */
final class JdkGcm implements GcmEngine {
    /** The size of a message for the warm-up. Much shorter ones do not reach the JDK's code for bulk data. */
    private static final int WARM_UP_BYTES = 1 << 10;

    private static final AtomicInteger WARM_UPS_LEFT = new AtomicInteger(20_000);

    private final SecretKeySpec key;
    private final Cipher cipher;

    JdkGcm(byte[] key) {
        this.key = new SecretKeySpec(key, "AES");
        try {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM", e);
        }
    }

    /**
     * Passes about so many bytes through the cipher in short messages, so that the JIT compiler replaces its loops with
     * the processor's instructions. Does nothing once the process has had enough of them.
     */
    static void warmUp(long bytes) {
        if (WARM_UPS_LEFT.get() <= 0) {
            return;
        }
        JdkGcm engine = new JdkGcm(new byte[16]);
        ByteBuffer nonce = ByteBuffer.allocate(AesGcm.NONCE_BYTES);
        ByteBuffer plain = ByteBuffer.allocate(WARM_UP_BYTES);
        ByteBuffer sealed = ByteBuffer.allocate(WARM_UP_BYTES + AesGcm.TAG_BYTES);
        for (long done = 0; done < bytes && WARM_UPS_LEFT.getAndDecrement() > 0; done += WARM_UP_BYTES) {
            engine.begin(nonce.putLong(0, done).array());
            engine.update(plain, sealed.clear());
            engine.finish(sealed);
            engine.decrypt(
                    nonce.array(),
                    List.of(sealed.slice(0, WARM_UP_BYTES)),
                    sealed.position(WARM_UP_BYTES),
                    List.of(plain.clear()));
        }
    }

    @Override
    public void begin(byte[] nonce) {
        try {
            cipher.init(Cipher.ENCRYPT_MODE, key, new GCMParameterSpec(AesGcm.TAG_BYTES * 8, nonce));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void update(ByteBuffer plain, ByteBuffer out) {
        try {
            cipher.update(plain, out);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void finish(ByteBuffer out) {
        try {
            out.put(cipher.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Joins the parts on the heap, because the JDK decrypts only whole messages. */
    @Override
    public boolean decrypt(byte[] nonce, List<ByteBuffer> sealed, ByteBuffer tag, List<ByteBuffer> out) {
        ByteBuffer joined = ByteBuffer.allocate(AesGcm.lengthOf(sealed) + AesGcm.TAG_BYTES);
        for (ByteBuffer part : sealed) {
            joined.put(part.duplicate());
        }
        byte[] message = joined.put(tag.duplicate()).array();
        try {
            cipher.init(Cipher.DECRYPT_MODE, key, new GCMParameterSpec(AesGcm.TAG_BYTES * 8, nonce));
            cipher.doFinal(message, 0, message.length, message, 0);
        } catch (AEADBadTagException e) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        int at = 0;
        for (int i = 0; i < sealed.size(); i++) {
            int length = sealed.get(i).remaining();
            out.get(i).duplicate().put(message, at, length);
            at += length;
        }
        return true;
    }
}
