package io.spirula.osd.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OsdMemoryBudgetTest {
    @TempDir
    Path directory;

    private static Config config() {
        return Config.of(EntityName.parse("osd.3"), CephConf.EMPTY);
    }

    /** Starts an OSD that gets these options from the monitors, and returns the target that it has started with. */
    private long start(Map<String, String> monitors) {
        Config config = config();
        OsdMemoryBudget target = OsdMemoryBudget.read(config, directory);
        OsdMemoryBudget.follow(config, directory);
        config.setMonitors(monitors);
        return target.bytes();
    }

    @Test
    void theMonitorsValueAppliesFromTheNextStartUntilItIsRemoved() {
        Map<String, String> set = Map.of("osd_memory_target", "8589934592");
        assertThat(start(set)).isZero();
        assertThat(start(set)).isEqualTo(8L << 30);
        assertThat(start(Map.of())).isEqualTo(8L << 30);
        assertThat(start(Map.of())).isZero();
    }

    @Test
    void aStartThatDoesNotReachTheMonitorsKeepsTheirValue() {
        Map<String, String> set = Map.of("osd_memory_target", "8G");
        start(set);
        OsdMemoryBudget.follow(config(), directory);
        assertThat(start(set)).isEqualTo(8L << 30);
    }

    @Test
    void aLocalValueIsNotNotedAsThatOfTheMonitors() {
        Map<String, String> set = Map.of("osd_memory_target", "8G");
        Config local = config().with(Map.of("osd_memory_target", "2G"));
        OsdMemoryBudget.follow(local, directory);
        local.setMonitors(set);
        assertThat(start(set)).isEqualTo(8L << 30);
    }

    @Test
    void theLocalConfigurationComesFirst() {
        start(Map.of("osd_memory_target", "8589934592"));
        assertThat(OsdMemoryBudget.read(config().with(Map.of("osd_memory_target", "2G")), directory)
                        .bytes())
                .isEqualTo(2L << 30);
    }

    @Test
    void aTargetEnlargesTheCachesAndLimitsTheRequests() {
        OsdMemoryBudget none = new OsdMemoryBudget(0);
        OsdMemoryBudget tiny = new OsdMemoryBudget(1);
        OsdMemoryBudget large = new OsdMemoryBudget(4L << 30);
        assertThat(tiny.cacheBytes()).isEqualTo(none.cacheBytes());
        assertThat(large.cacheBytes()).isBetween(1L << 30, 2L << 30);
        assertThat(large.journalBytes()).isEqualTo(2 * none.journalBytes());
        assertThat(none.requestBytes(500 << 20)).isEqualTo(500 << 20);
        assertThat(tiny.requestBytes(500 << 20)).isEqualTo(112 << 20);
    }
}
