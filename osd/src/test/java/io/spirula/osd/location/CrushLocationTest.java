package io.spirula.osd.location;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.osd.daemon.OsdSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every text was given to an upstream Ceph OSD as its crush_location. */
class CrushLocationTest {
    private final Config config = Config.of(new EntityName(EntityType.OSD, "3"), CephConf.EMPTY);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "root=default host=a           | [host=a, root=default]",
                "root=default,host=x y=z       | [host=x, root=default, y=z]",
                "root=default,,;;host=semi;    | [host=semi, root=default]",
                "'root=default\track=r1;host=h'| [host=h, rack=r1, root=default]",
                "root=default host=a host=b    | [host=b, root=default]",
                "host=a=b                      | [host=a=b]",
            })
    void pairsAreSeparatedAsInCeph(String text, String pairs) {
        assertThat(CrushLocation.parse(text, "crush_location").pairs()).hasToString(pairs);
    }

    @ParameterizedTest
    @ValueSource(strings = {"foo", "root=default host=h 6", "host=", "root=default host=h7 rack=", " ", ";"})
    void aPlaceThatDoesNotParseIsAnError(String text) {
        assertThatThrownBy(() -> CrushLocation.parse(text, "crush_location"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("crush_location '" + text + "'");
    }

    @Test
    void anOsdWithAPlaceThatDoesNotParseDoesNotStart() {
        Config wrong = config.with(Map.of("crush_location", "rack 3"));
        assertThatThrownBy(() -> OsdSettings.of(wrong, "here", Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("'rack' is not of the form type=name");
    }

    @Test
    void aHookIsAskedOnlyWhereNoPlaceIsSet() {
        assertThat(CrushLocation.hook(config)).isEmpty();
        Config hooked = config.with(Map.of("crush_location_hook", "/bin/where"));
        assertThat(CrushLocation.hook(hooked)).isEqualTo("/bin/where");
        assertThat(CrushLocation.hook(hooked.with(Map.of("crush_location", "host=a"))))
                .isEmpty();
    }
}
