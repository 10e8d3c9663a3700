package io.spirula.rgw.crypt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import io.spirula.it.support.Tier;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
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
        StreamEncryptor sealer = new StreamEncryptor(key.cipher("salt"));
        List<Bytes> sealed = new ArrayList<>();
        for (int at = 0; at < data.size(); ) {
            int length = Math.min(data.size() - at, 1 + random.nextInt(3 * CHUNK));
            sealed.add(sealer.add(data.slice(at, length)));
            at += length;
        }
        sealed.add(sealer.finish());
        return Bytes.concat(sealed);
    }

    /** Decrypts a range of data that arrives in pieces of odd sizes. */
    private Bytes open(Bytes sealed, String salt, long size, long from, long length) {
        DecryptedRange range = new DecryptedRange(
                key.cipher(salt),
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
}
