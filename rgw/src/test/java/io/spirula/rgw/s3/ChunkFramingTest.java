package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests framed bodies whose signature says UNSIGNED-PAYLOAD, as PyIceberg 0.11 sends them with a remote signer. */
class ChunkFramingTest {
    private static final String FRAMED = "5\r\nhello\r\n0\r\n\r\n";

    private final S3Fixture s3 = new S3Fixture();

    private String put(String body, String encoding) {
        s3.send("PUT", "/bkt");
        return s3.sendAs(
                        "alice",
                        "PUT",
                        "/bkt/k",
                        body,
                        "content-encoding",
                        encoding,
                        "x-amz-decoded-content-length",
                        "5")
                .code();
    }

    @ParameterizedTest
    @ValueSource(strings = {FRAMED, "hello"})
    void aBodyIsDecodedUnlessItHasItsDecodedLength(String body) {
        assertThat(put(body, "aws-chunked")).isEmpty();
        assertThat(s3.send("GET", "/bkt/k").body()).isEqualTo("hello");
    }

    @Test
    void framingThatIsNotAnnouncedIsRefused() {
        assertThat(put(FRAMED, "identity")).isEqualTo("IncompleteBody");
        assertThat(s3.send("GET", "/bkt/k").status()).isEqualTo(404);
    }
}
