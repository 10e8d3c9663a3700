package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.spirula.rgw.stream.RecordedLog;
import org.junit.jupiter.api.Test;

class DenialsTest {
    @Test
    void deniedRequestsAreLoggedAtALimitedRateWithoutTheirQuery() {
        S3Fixture s3 = new S3Fixture();
        s3.send("PUT", "/audited");
        var log = new RecordedLog("audit");
        try (log) {
            for (int i = 0; i < 30; i++) {
                s3.sendAs("bob", "GET", "/audited?x-a=MARKER", "");
            }
            s3.sendAs("nobody", "GET", "/audited", "");
        }

        assertThat(log.events())
                .filteredOn(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("/audited"))
                .hasSize(21)
                .contains("denied: user=bob from=192.0.2.7 GET localhost/audited list_bucket");
    }
}
