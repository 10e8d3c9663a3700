package io.spirula.rgw.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

class PresignedUrlHeadersTest {

    @Test
    void aSignedParameterReplacesOnlyAnUnsignedHeader() {
        Headers headers = new Headers().set("content-type", "text/html");
        Request request = new Request("PUT", "/b/k", "Content-Type=image/png", headers, ByteSource.EMPTY, "", false);

        assertThat(PresignedUrlHeaders.preferred(request, List.of("content-type"))
                        .headers()
                        .all("content-type"))
                .containsExactly("text/html");
        assertThat(PresignedUrlHeaders.preferred(request, List.of("host"))
                        .headers()
                        .all("content-type"))
                .containsExactly("image/png");
    }
}
