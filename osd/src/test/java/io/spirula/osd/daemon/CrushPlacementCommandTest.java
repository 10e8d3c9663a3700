package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.osd.location.CrushLocation;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CrushPlacementCommandTest {
    private final Config config = Config.of(new EntityName(EntityType.OSD, "3"), CephConf.EMPTY);
    private final OsdSettings settings = OsdSettings.of(config, "here", Map.of());

    private String move() {
        return CrushPlacementCommand.createOrMove(settings, CrushLocation.configured(config, settings.host()), 3L << 39)
                .json();
    }

    @Test
    void anOsdPutsItselfOnItsHostWithItsSize() {
        assertThat(move())
                .isEqualTo("{\"prefix\":\"osd crush"
                        + " create-or-move\",\"id\":3,\"weight\":1.5000,\"args\":[\"host=here\",\"root=default\"]}");
    }

    @Test
    void whatTheMonitorsSayAfterItsStartCounts() {
        config.setMonitors(Map.of("osd_crush_initial_weight", "0", "crush_location", "root=fast rack=r1 host=there"));
        assertThat(move()).contains("\"weight\":0.0000", "\"args\":[\"host=there\",\"rack=r1\",\"root=fast\"]");
    }

    @Test
    void aQuoteInANameDoesNotEndTheCommandsText() {
        config.setMonitors(Map.of("crush_location", "host=a\""));
        assertThat(move()).contains("\"args\":[\"host=a\\\"\"]");
    }

    @Test
    void theClassThatWasChosenForTheOsdGoesBeforeThatOfItsDisk() {
        assertThat(CrushPlacementCommand.setDeviceClass(settings).json())
                .isEqualTo("{\"prefix\":\"osd crush set-device-class\",\"class\":\"ssd\",\"ids\":[\"3\"]}");
        assertThat(CrushPlacementCommand.setDeviceClass(settings.withCrushClass("nvme"))
                        .json())
                .contains("\"class\":\"nvme\"");
    }
}
