package io.spirula.rgw.checksum;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ByteSource;
import org.junit.jupiter.api.Test;

class VerifyingByteSourceTest {
    @Test
    void aRefusedPieceIsNotFollowedByTheEnd() {
        ByteSource refused = new VerifyingByteSource(
                ByteSource.of(Bytes.of("too long")),
                piece -> {
                    throw new IllegalStateException("refused");
                },
                () -> {});

        assertThat(refused.next()).isCompletedExceptionally();
        assertThat(refused.next()).isCompletedExceptionally();
    }
}
