package io.spirula.mgr.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.mon.ConfigMessage;
import io.spirula.common.message.mon.MgrMapMessage;
import io.spirula.common.message.mon.MonMapMessage;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.mon.daemon.MonitorFixture;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the monitor's answers that depend on its manager's commands, address or reports. */
class MonitorWithManagerTest extends MonitorFixture<TestManager> {
    MonitorWithManagerTest() {
        super(new TestManager());
    }

    @Test
    void aNewClusterHasOneRuleAndNoOsds() {
        assertThat(map().epoch()).isEqualTo(1);
        assertThat(mon.output("{\"prefix\":\"osd crush rule ls\"}")).isEqualTo("replicated_rule\n");
        assertThat(mon.output("{\"prefix\":\"health\"}"))
                .isEqualTo("HEALTH_WARN OSD count 0 < osd_pool_default_size 3\n");
    }

    @Test
    void subscribersGetTheirMapsAndThenWhatChanges() {
        mon.monitor.dispatch(mon.admin, subscribe("monmap", 0, false));
        mon.monitor.dispatch(mon.admin, subscribe("mgrmap", 0, false));
        mon.monitor.dispatch(mon.admin, subscribe("config", 0, false));
        mon.monitor.dispatch(mon.admin, subscribe("osdmap", 0, false));
        assertThat(mon.admin.sent(MonMapMessage.class)).hasSize(1);
        assertThat(mon.admin.sent(MgrMapMessage.class)).hasSize(1);
        assertThat(mon.admin.sent(ConfigMessage.class)).hasSize(1);
        assertThat(mon.admin.last(OsdMapMessage.class).fulls()).containsOnlyKeys(1);
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\"}");
        assertThat(mon.admin.last(OsdMapMessage.class).incrementals()).containsOnlyKeys(2);
        assertThat(mon.admin.last(OsdMapMessage.class).fulls()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"osd tree", "osd df", "osd crush tree"})
    void treesRoundWeightsToEvenAndShowWeightSets(String prefix) {
        mon.bootOsd(0);
        mon.command("{\"prefix\":\"osd crush reweight\",\"name\":\"osd.0\",\"weight\":0.015625}");
        mon.command("{\"prefix\":\"osd crush weight-set create-compat\"}");
        assertThat(mon.output("{\"prefix\":\"" + prefix + "\"}")).contains("0.01562 ");
        assertThat(mon.output("{\"prefix\":\"" + prefix + "\",\"format\":\"json\"}"))
                .contains("\"pool_weights\":{\"(compat)\":[0.015625]}");
    }

    @Test
    void everyCommandIsDescribed() {
        String all = mon.output("{\"prefix\":\"get_command_descriptions\"}");
        assertThat(all)
                .startsWith("{\"cmd000\":{\"sig\":[\"pg\",\"stat\"]")
                .contains(
                        "\"sig\":[\"osd\",\"pool\",\"rename\",{\"name\":\"srcpool\",\"type\":\"CephPoolname\"},{\"name\":\"destpool\",\"type\":\"CephPoolname\"}],\"help\":\"rename"
                                + " <srcpool> to <destpool>\",\"module\":\"osd\",\"perm\":\"rw\",\"flags\":0}");
    }

    @Test
    void oldMapsGoAndSubscribersFromBeforeStartWithAFullOne() {
        for (int i = 0; i < 270; i++) {
            mon.command("{\"prefix\":\"osd set\",\"key\":\"noout\"}");
            mon.command("{\"prefix\":\"osd unset\",\"key\":\"noout\"}");
            mon.pass(Duration.ofMillis(100)); // The manager reports which maps are still needed.
        }
        int oldest = (int) mon.daemon.osdmap().firstCommitted();
        assertThat(oldest).isGreaterThan(2);
        mon.monitor.dispatch(mon.admin, subscribe("osdmap", 2, true));
        assertThat(mon.admin.sent(OsdMapMessage.class).get(0).fulls()).containsOnlyKeys(oldest);
        assertThat(mon.admin.last(OsdMapMessage.class).incrementals()).containsKey(map().epoch());
    }
}
