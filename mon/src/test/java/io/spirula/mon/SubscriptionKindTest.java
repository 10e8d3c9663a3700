package io.spirula.mon;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.types.EntityName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionKindTest {
    private static MonCaps caps(String text) {
        return MonCaps.of(text, EntityName.client("reader"), null);
    }

    @ParameterizedTest
    @CsvSource({
        "osdmap, osd r, mds rw",
        "osd_pg_creates, osd w, osd r",
        "mdsmap, mds r, osd rw",
        "fsmap, mds r, osd rw",
        "kv:, config-key r, mon rw",
        "kv:config/, config-key r, mon rw",
        "log-info, mon r, osd rw"
    })
    void aSubscriptionNeedsTheCapabilityOfTheServiceThatItReads(String subscription, String needed, String other) {
        SubscriptionKind kind = requireNonNull(SubscriptionKind.of(subscription));

        assertThat(kind.isGrantedBy(caps("allow service " + needed))).isTrue();
        assertThat(kind.isGrantedBy(caps("allow service " + other))).isFalse();
    }

    @Test
    void onlyTheListedSubscriptionsNeedNoCapability() {
        assertThat(SubscriptionKind.values())
                .filteredOn(kind -> kind.isGrantedBy(caps("")))
                .containsExactly(
                        SubscriptionKind.MONMAP,
                        SubscriptionKind.MGRMAP,
                        SubscriptionKind.CONFIG,
                        SubscriptionKind.SERVICEMAP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "mgrdigest", "log-all", "osdmap.1"})
    void anUndeclaredSubscriptionIsNotServed(String subscription) {
        assertThat(SubscriptionKind.of(subscription)).isNull();
    }
}
