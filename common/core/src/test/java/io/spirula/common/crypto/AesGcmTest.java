package io.spirula.common.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AesGcmTest {
    private final Random random = new Random(1);

    private byte[] random(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }

    private static void assumeOpenSsl() {
        assumeTrue(Runtime.version().feature() >= 22);
        assumeTrue(Stream.of("/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib64")
                .anyMatch(directory -> Files.exists(Path.of(directory, "libcrypto.so.3"))));
    }

    private static GcmEngine engine(boolean isNative, byte[] key) {
        if (!isNative) {
            return new JdkGcm(key);
        }
        assumeOpenSsl();
        return new OpenSslGcm(key);
    }

    /** Copies bytes into buffers of odd sizes and positions, on and off the heap. */
    private List<ByteBuffer> scatter(byte[] bytes, int length) {
        List<ByteBuffer> parts = new ArrayList<>();
        for (int at = 0; at < length; ) {
            int count = Math.min(length - at, random.nextInt(random.nextBoolean() ? 20 : 2 * length));
            ByteBuffer part =
                    random.nextBoolean() ? ByteBuffer.allocate(count + 3) : ByteBuffer.allocateDirect(count + 3);
            parts.add(part.put(3, bytes, at, count).position(3));
            at += count;
        }
        return parts;
    }

    @ParameterizedTest
    @CsvSource({"false, 16", "false, 32", "true, 16", "true, 32"})
    void aMessageInPartsEqualsOneCallOfTheJdkAndDamageIsDetected(boolean isNative, int keyBytes)
            throws GeneralSecurityException {
        byte[] key = random(keyBytes);
        GcmEngine engine = engine(isNative, key);
        Cipher reference = Cipher.getInstance("AES/GCM/NoPadding");
        for (int size : new int[] {0, 1, 15, 16, 17, 80, 1000, 4097, 300_001}) {
            byte[] plain = random(size);
            byte[] nonce = random(AesGcm.NONCE_BYTES);
            reference.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
            ByteBuffer sealed = ByteBuffer.allocate(size + AesGcm.TAG_BYTES);
            engine.begin(nonce);
            scatter(plain, size).forEach(part -> engine.update(part, sealed));
            engine.finish(sealed);
            assertThat(sealed.array()).isEqualTo(reference.doFinal(plain));

            List<ByteBuffer> parts = scatter(sealed.array(), size);
            assertThat(engine.decrypt(nonce, parts, sealed.position(size), parts))
                    .isTrue();
            ByteBuffer opened = ByteBuffer.allocate(size);
            parts.forEach(opened::put);
            assertThat(opened.array()).isEqualTo(plain);

            sealed.array()[random.nextInt(sealed.capacity())] ^= 1;
            List<ByteBuffer> damaged = scatter(sealed.array(), size);
            assertThat(engine.decrypt(nonce, damaged, sealed, damaged)).isFalse();
        }
    }

    @Test
    void afterBulkDataAllMessagesGoToOpenSsl() {
        assumeOpenSsl();
        AesGcm cipher = new AesGcm(random(16));

        AesGcm.expectBulkData();
        assertThat(cipher.engineFor(random(12), 64 << 10)).isInstanceOf(OpenSslGcm.class);
        assertThat(new AesGcm(random(16)).engineFor(random(12), 100)).isInstanceOf(OpenSslGcm.class);
    }

    @Test
    void openSslNeverWritesBeyondABuffer() {
        GcmEngine engine = engine(true, random(16));
        engine.begin(random(12));
        assertThatThrownBy(() -> engine.update(ByteBuffer.allocate(9), ByteBuffer.allocate(8)))
                .hasMessageContaining("9 bytes");
        assertThatThrownBy(() -> engine.finish(ByteBuffer.allocate(15))).hasMessageContaining("16 bytes");
    }

    @Test
    void manyKeysShareOneNativeContext() {
        assumeOpenSsl();
        OpenSslGcm observer = new OpenSslGcm(random(32));
        int before = observer.idleContexts();
        for (int i = 0; i < 10; i++) {
            byte[] key = random(32);
            byte[] nonce = random(12);
            ByteBuffer tag = ByteBuffer.allocate(AesGcm.TAG_BYTES);
            GcmEngine engine = new OpenSslGcm(key);
            engine.begin(nonce);
            engine.finish(tag);
            assertThat(new JdkGcm(key).decrypt(nonce, List.of(), tag.flip(), List.of()))
                    .isTrue();
            assertThat(observer.decrypt(nonce, List.of(), tag, List.of())).isFalse();
        }
        assertThat(observer.idleContexts()).isEqualTo(Math.max(1, before));
    }
}
