package io.spirula.osd.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncodedAttributesTest {
    private static final List<Bytes> NAMES =
            List.of(Bytes.EMPTY, Bytes.of("_"), Bytes.of("_a"), Bytes.of("snapset"), Bytes.ofHex("ff"));

    private final Random random = new Random(1);

    private TreeMap<Bytes, Bytes> anyAttributes() {
        TreeMap<Bytes, Bytes> all = new TreeMap<>();
        NAMES.stream()
                .filter(_ -> random.nextBoolean())
                .forEach(name -> all.put(name, Bytes.zeros(random.nextInt(3) * 3000)));
        return all;
    }

    @Test
    void encodedAttributesAnswerLikeAMap() {
        for (int round = 0; round < 500; round++) {
            TreeMap<Bytes, Bytes> map = anyAttributes();
            TreeMap<Bytes, Bytes> other = anyAttributes();
            Bytes message = new Encoder()
                    .u8(1)
                    .raw(EncodedAttributes.of(map).encoded())
                    .u8(2)
                    .toBytes();

            EncodedAttributes encoded = EncodedAttributes.decode(new Decoder(message).skip(1));

            assertThat(encoded.toMap()).isEqualTo(map);
            assertThat(encoded.weight()).isEqualTo(ObjectStore.weight(map));
            NAMES.forEach(name -> assertThat(encoded.get(name)).isEqualTo(map.get(name)));
            assertThat(encoded.hasAllNamesOf(EncodedAttributes.of(other)))
                    .isEqualTo(map.keySet().containsAll(other.keySet()));
        }
    }

    @Test
    void manyAttributesAreFoundByTheirIndex() {
        TreeMap<Bytes, Bytes> map = new TreeMap<>();
        for (int i = 0; i < 2000; i += 2) {
            map.put(Bytes.of("_" + i), Bytes.of("value " + i));
        }
        EncodedAttributes encoded = EncodedAttributes.of(map);

        for (int i = -1; i <= 2000; i++) {
            assertThat(encoded.get(Bytes.of("_" + i))).isEqualTo(map.get(Bytes.of("_" + i)));
        }
    }

    @Test
    void aValueDoesNotKeepALargeRecordInMemory() {
        Bytes attributes = EncodedAttributes.of(new TreeMap<>(Map.of(Bytes.of("_"), Bytes.of("info"))))
                .encoded();
        Bytes record = new Encoder().raw(attributes).raw(Bytes.zeros(1 << 20)).toBytes();

        Bytes value = EncodedAttributes.decode(new Decoder(record))
                .toMap()
                .firstEntry()
                .getValue();

        assertThat(value.backingArray().length).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({"b, a", "a, a"})
    void namesOutOfOrderAreRefused(String first, String second) {
        Bytes encoded = new Encoder()
                .u32(2)
                .string(first)
                .string("")
                .string(second)
                .string("")
                .toBytes();

        assertThatThrownBy(() -> EncodedAttributes.decode(new Decoder(encoded))).isInstanceOf(MalformedInput.class);
    }
}
