package io.spirula.rgw.crypt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.store.StoreException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DecryptedRangeTest {
    private static final int CHUNK = 64 << 10;
    private final DataKey key = new DataKey(Bytes.zeros(DataKey.BYTES));
    private final Random random = new Random(1);

    private Bytes random(int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return Bytes.wrap(data);
    }

    /** Encrypts data that arrives in pieces of odd sizes. */
    private Bytes seal(Bytes data) {
        return ByteAccumulator.all(encrypt(pieces(data)), size -> {}).join();
    }

    /** Decrypts a range of data that arrives in pieces of odd sizes. */
    private Bytes open(Bytes sealed, String salt, long size, long from, long length) {
        DecryptedRange range = new DecryptedRange(
                key.cipher(salt),
                DataBufferPool.NONE,
                (sealedFrom, sealedLength) -> pieces(sealed.slice((int) sealedFrom, (int) sealedLength)),
                size,
                from,
                length);
        List<Bytes> data = new ArrayList<>();
        for (Bytes piece = range.next().join();
                !piece.isEmpty();
                piece = range.next().join()) {
            data.add(piece);
        }
        return Bytes.concat(data);
    }

    private ByteSource pieces(Bytes data) {
        int[] at = {0};
        return () -> {
            int length = Math.min(data.size() - at[0], 1 + random.nextInt(2 * CHUNK));
            at[0] += length;
            return CompletableFuture.completedFuture(data.slice(at[0] - length, length));
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK - 1, CHUNK, CHUNK + 1, 5 * CHUNK, 7 * CHUNK + 99})
    @Tag(Tier.CI)
    void everyRangeIsReadAsItWasWritten(int size) {
        Bytes data = random(size);
        Bytes sealed = seal(data);
        assertThat(sealed.size()).isEqualTo((int) ChunkCipher.sealedLength(size));
        assertThat(open(sealed, "salt", size, 0, size)).isEqualTo(data);
        for (int i = 0; i < 30 && size > 0; i++) {
            int from = random.nextInt(size);
            int length = 1 + random.nextInt(size - from);
            assertThat(open(sealed, "salt", size, from, length)).isEqualTo(data.slice(from, length));
        }
    }

    @Test
    void damagedAndMovedChunksAreDetected() {
        int size = 3 * CHUNK;
        Bytes sealed = seal(random(size));
        byte[] flipped = sealed.toArray();
        flipped[CHUNK + 100] ^= 1;
        assertThat(open(Bytes.wrap(flipped), "salt", size, 0, CHUNK).size()).isEqualTo(CHUNK);
        assertThatThrownBy(() -> open(Bytes.wrap(flipped), "salt", size, CHUNK, 1))
                .hasRootCauseInstanceOf(StoreException.class);

        int one = CHUNK + 16;
        Bytes swapped = Bytes.concat(List.of(sealed.slice(one, one), sealed.slice(0, one), sealed.slice(2 * one, one)));
        assertThatThrownBy(() -> open(swapped, "salt", size, 0, 1)).hasRootCauseInstanceOf(StoreException.class);
        assertThatThrownBy(() -> open(sealed, "other", size, 0, 1)).hasRootCauseInstanceOf(StoreException.class);
    }

    @Test
    void aKeyIsUnwrappedOnlyByItsMaster() {
        DataKey master = new DataKey(random(DataKey.BYTES));
        Bytes wrapped = master.wrap(key);
        DataKey again = master.unwrap(wrapped);
        assertThat(again).isNotNull();
        assertThat(again.wrap(master)).isEqualTo(key.wrap(master));
        assertThat(key.unwrap(wrapped)).isNull();
    }

    /** Copies bytes to a buffer outside the heap, which is overwritten when it is released. */
    private static Bytes pooled(Bytes data, AtomicInteger releases) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(data.size()).put(0, data.toArray());
        return PooledBuffer.wrap(buffer, null, () -> {
            buffer.put(0, new byte[data.size()]);
            releases.incrementAndGet();
        });
    }

    @Test
    void pooledDataStaysOffTheHeapAndIsReleased() {
        AtomicInteger releases = new AtomicInteger();
        Bytes data = random(2 * CHUNK + 5);
        ByteSource encryptor = encrypt(ByteSource.of(pooled(data, releases)));
        ByteBuffer space = ByteBuffer.allocate((int) ChunkCipher.sealedLength(data.size()));
        for (int chunk = 0; chunk < 3; chunk++) {
            assertThat(releases).hasValue(0);
            space.position(space.position() + encryptor.nextInto(space).join().size());
        }
        assertThat(releases).hasValue(1);
        Bytes sealed = Bytes.wrap(space.array());
        int withinTag = CHUNK + 7;
        Bytes scattered = ScatteredBytes.join(List.of(
                pooled(sealed.slice(0, withinTag), releases),
                pooled(sealed.slice(withinTag, sealed.size() - withinTag), releases)));

        Bytes plain = new DecryptedRange(
                        key.cipher("salt"),
                        DataBufferPool.of(16 << 20),
                        (from, length) -> ByteSource.of(scattered),
                        data.size(),
                        0,
                        data.size())
                .next()
                .join();

        assertThat(releases).hasValue(3);
        assertThat(PooledBuffer.view(plain).isDirect()).isTrue();
        assertThat(plain).isEqualTo(data);
    }

    @Test
    void theStoredFormatIsAesGcmWithTheChunkNumberAsNonce() throws GeneralSecurityException {
        Bytes data = random(CHUNK + 5);
        Cipher jdk = Cipher.getInstance("AES/GCM/NoPadding");
        jdk.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(Hmac.sha256(new byte[DataKey.BYTES], "salt"), "AES"),
                new GCMParameterSpec(
                        128, Bytes.ofHex("000000000000000000000001").toArray()));
        assertThat(jdk.doFinal(seal(data).slice(CHUNK + 16, 5 + 16).toArray()))
                .isEqualTo(data.slice(CHUNK, 5).toArray());
    }

    private ByteSource encrypt(ByteSource plain) {
        return new StreamEncryptor(key.cipher("salt"), plain, chunk -> CompletableFuture.allOf());
    }

    @Test
    void aShortStreamGetsAShortBuffer() {
        ByteSource encryptor = new StreamEncryptor(key.cipher(""), ByteSource.of(random(100)), chunk -> {
            assertThat(chunk.backingArray()).hasSize(100);
            return CompletableFuture.allOf();
        });
        assertThat(encryptor.next().join().size()).isEqualTo(116);
    }

    @Test
    void aPieceThatArrivesAfterTheCloseIsReleased() {
        AtomicInteger releases = new AtomicInteger();
        CompletableFuture<Bytes> late = new CompletableFuture<>();
        ByteSource encryptor = encrypt(() -> late);
        CompletableFuture<Bytes> read = encryptor.next();
        encryptor.close();
        late.complete(pooled(random(10), releases));
        assertThat(read).isCompletedExceptionally();
        assertThat(releases).hasValue(1);
    }
}
