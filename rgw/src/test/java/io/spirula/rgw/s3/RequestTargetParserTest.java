package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.http.message.Headers;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.message.Request;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestTargetParserTest {
    @ParameterizedTest
    @CsvSource({"s3.localhost:80, ''", "b.s3.localhost, b", "a.b.localhost:80, a.b", "localhost, ''", "other, ''"})
    void theLongestOfTheGatewaysNamesCounts(String host, String bucket) {
        Request request = new Request("GET", "/", "", new Headers().set("host", host), ByteSource.EMPTY, "", false);
        assertThat(new RequestTargetParser(List.of("localhost", "s3.localhost"), List.of()).bucketOfHost(request))
                .isEqualTo(bucket);
    }

    @Test
    void aKeyIsNoPathOfTheAdministration() {
        S3Fixture s3 = new S3Fixture();
        s3.send("PUT", "/bucket");
        assertThat(s3.send("GET", "/admin/user", "host", "bucket.s3.example").code())
                .isEqualTo("NoSuchKey");
    }
}
