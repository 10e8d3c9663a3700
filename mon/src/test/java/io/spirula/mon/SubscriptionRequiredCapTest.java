package io.spirula.mon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubscriptionRequiredCapTest {
    @ParameterizedTest
    @CsvSource({
        "osdmap, osd, r",
        "osd_pg_creates, osd, w",
        "mdsmap, mds, r",
        "fsmap, mds, r",
        "kv:, config-key, r",
        "kv:config/, config-key, r",
        "log-info, mon, r",
        "monmap, '', ''",
        "mgrmap, '', ''",
        "config, '', ''"
    })
    void aSubscriptionNeedsTheCapabilityOfTheServiceThatItReads(String subscription, String service, String access) {
        assertThat(SubscriptionRequiredCap.of(subscription)).isEqualTo(new SubscriptionRequiredCap(service, access));
    }
}
