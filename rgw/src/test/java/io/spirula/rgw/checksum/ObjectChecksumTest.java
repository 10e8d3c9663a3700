package io.spirula.rgw.checksum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ObjectChecksumTest {
    @ParameterizedTest
    @EnumSource(names = {"CRC32", "CRC32C", "CRC64NVME"})
    void crcsOfPartsJoinToThatOfTheObject(ChecksumAlgorithm algorithm) {
        Random random = new Random(3);
        for (int run = 0; run < 50; run++) {
            List<Bytes> pieces = new ArrayList<>();
            List<ObjectChecksum.PartChecksum> parts = new ArrayList<>();
            for (int i = 0; i < run; i++) {
                byte[] data = new byte[run % 2 == 0 ? 1000 : random.nextInt(3000)];
                random.nextBytes(data);
                pieces.add(Bytes.wrap(data));
                parts.add(new ObjectChecksum.PartChecksum(algorithm.of(Bytes.wrap(data)), data.length));
            }
            ObjectChecksum joined = ObjectChecksum.join(algorithm, ChecksumType.FULL_OBJECT, parts);
            assertThat(joined.value()).isEqualTo(algorithm.of(Bytes.concat(pieces)));
            assertThat(joined.type()).isEqualTo(ChecksumType.FULL_OBJECT);
        }
    }

    @Test
    void compositeChecksumsCoverThoseOfTheParts() {
        Bytes part = ChecksumAlgorithm.SHA256.of(Bytes.of("abc"));
        ObjectChecksum.PartChecksum both = new ObjectChecksum.PartChecksum(part, 3);
        ObjectChecksum joined =
                ObjectChecksum.join(ChecksumAlgorithm.SHA256, ChecksumType.COMPOSITE, List.of(both, both));
        assertThat(joined.value()).isEqualTo(ChecksumAlgorithm.SHA256.of(Bytes.concat(List.of(part, part))));
        assertThat(joined.text()).matches("[A-Za-z0-9+/]{43}=-2");
        assertThatThrownBy(() -> ObjectChecksum.join(ChecksumAlgorithm.SHA256, ChecksumType.FULL_OBJECT, List.of(both)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
