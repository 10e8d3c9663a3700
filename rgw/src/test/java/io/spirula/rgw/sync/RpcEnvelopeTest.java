package io.spirula.rgw.sync;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the protection of calls between zones. */
class RpcEnvelopeTest {
    private static final Bytes TEXT = Bytes.of("the secret keys of all users");

    private final RpcEnvelope envelope = new RpcEnvelope("key:with colon", 1_772_366_400_000L, 44, "a".repeat(32));

    @Test
    void aHeaderNeedsTheSecretAndCannotBeChanged() {
        String header = envelope.header("secret");
        assertThat(RpcEnvelope.parse(header)).isEqualTo(envelope);
        assertThat(envelope.isSigned(header, "secret")).isTrue();
        assertThat(envelope.isSigned(header, "other")).isFalse();
        String later = header.replace(":1772", ":1773");
        assertThat(requireNonNull(RpcEnvelope.parse(later)).isSigned(later, "secret"))
                .isFalse();
        IntStream.range(0, header.length())
                .forEach(end ->
                        assertThat(RpcEnvelope.parse(header.substring(0, end))).isNull());
    }

    @Test
    void aResponseFitsOnlyItsOwnRequest() {
        Bytes response = envelope.sealResponse("secret", "b".repeat(32), TEXT);
        assertThat(response.utf8()).doesNotContain("secret keys");
        assertThat(envelope.openResponse("secret", response)).isEqualTo(TEXT);
        RpcEnvelope other = new RpcEnvelope(envelope.accessKey(), envelope.timeMs(), 44, "c".repeat(32));
        assertThatThrownBy(() -> other.openResponse("secret", response)).isInstanceOf(MalformedInput.class);
        IntStream.range(0, response.size())
                .forEach(end -> assertThatThrownBy(() -> envelope.openResponse("secret", response.slice(0, end)))
                        .isInstanceOf(MalformedInput.class));
    }
}
