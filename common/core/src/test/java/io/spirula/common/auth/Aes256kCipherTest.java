package io.spirula.common.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Aes256kCipherTest {
    private static final Bytes KEY = hex("6d404d37faf79f9df0d33568d320669800eb4836472ea8a026d16b7182460c52");

    private final Aes256kCipher cipher = new Aes256kCipher(KEY, 2);

    private static Bytes hex(String digits) {
        return Bytes.wrap(HexFormat.of().parseHex(digits));
    }

    @ParameterizedTest
    @CsvSource({
        "'', f764e9fa15c276478b2c7d0c4e5f58e4, 41f53fa5bfe7026d91faf9be959195a0,"
                + " 58707273a96a40f0a01960621ac612748b9bbfbe7eb4ce3c",
        "000102030405, b80d3251c1f6471494256ffe712d0b9a, 4ed7b37c2bcac8f74f23c1cf07e62bc7b75fb3f637b9,"
                + " f559c7f664f69eab7b6092237526ea0d1f61cb20d69d10f2",
        "000102030405060708090a0b0c0d0e0f, 53bf8a0d105265d4e276428624ce5e63,"
                + " bc47ffec7998eb91e8115cf8d19dac4bbbe2e163e87dd37f49beca92027764f6,"
                + " 8cf51f14d798c2273f35df574d1f932e40c4ff255b36a266",
        "000102030405060708090a0b0c0d0e0f1011121314, 763e65367e864f02f55153c7e3b58af1,"
                + " 40013e2df58e8751957d2878bcd2d6fe101ccfd556cb1eae79db3c3ee86429f2b2a602ac86,"
                + " fef6ecb647d6295fae077a1feb517508d2c16b4192e01f62"
    })
    void theVectorsOfRfc8009AreReproduced(String plain, String confounder, String ciphertext, String checksum) {
        ByteBuffer random = ByteBuffer.wrap(hex(confounder).toArray()).order(ByteOrder.LITTLE_ENDIAN);
        assertThat(cipher.encrypt(hex(plain), random::getLong)).isEqualTo(hex(ciphertext + checksum));
        assertThat(cipher.decrypt(hex(ciphertext + checksum))).isEqualTo(hex(plain));
    }

    @Test
    void aMessageIsRefusedIfItIsAlteredOrCutOrMeantForAnotherUsage() {
        Bytes message = cipher.encrypt(Bytes.of("a message of more than one block"), new Random(1));
        for (int i = 0; i < message.size(); i++) {
            byte[] altered = message.toArray();
            altered[i] ^= 1;
            Bytes cut = message.slice(0, i);
            assertThatThrownBy(() -> cipher.decrypt(Bytes.wrap(altered))).isInstanceOf(MalformedInput.class);
            assertThatThrownBy(() -> cipher.decrypt(cut)).isInstanceOf(MalformedInput.class);
        }
        assertThatThrownBy(() -> new Aes256kCipher(KEY, 3).decrypt(message)).isInstanceOf(MalformedInput.class);
    }
}
