package io.spirula.rgw.s3.object;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HttpTimeTest {
    @Test
    void formatsTimesAsTheJdkDoes() {
        DateTimeFormatter form = DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
                .withZone(ZoneOffset.UTC);
        new Random(1)
                .longs(2000, 0, 10_000_000_000L)
                .mapToObj(Instant::ofEpochSecond)
                .forEach(time -> assertThat(HttpTime.format(time)).isEqualTo(form.format(time)));
    }
}
