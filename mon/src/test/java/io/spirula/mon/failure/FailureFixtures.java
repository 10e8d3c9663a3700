package io.spirula.mon.failure;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.maps.Racks;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;

/** Settings and times for the tests of failure detection. */
final class FailureFixtures {
    private FailureFixtures() {}

    static OsdFailureSettings settings(String... lines) {
        CephConf conf = CephConf.parse("[global]\n" + String.join("\n", lines) + "\n", "test");
        return OsdFailureSettings.of(Config.of(new EntityName(EntityType.MON, "a"), conf));
    }

    /** Returns the moment that is a number of seconds after the start. */
    static WallAndMonotonicTime at(long seconds) {
        return new WallAndMonotonicTime(Racks.NOW.plusSeconds(seconds), seconds * 1_000_000_000L);
    }
}
