package io.spirula.mon.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.Racks;
import io.spirula.crush.CrushEditor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class UnplacedOsdHealthCheckTest {
    private static final OsdMap MAP = Racks.of(2, 2, 2);

    private static List<String> details(Consumer<CrushEditor> change) {
        CrushEditor crush = new CrushEditor(MAP.crushMap());
        change.accept(crush);
        List<HealthCheck> checks = new ArrayList<>();
        UnplacedOsdHealthCheck.check(MAP.toBuilder().crush(crush.build()).build(), checks::add);
        return checks.stream().flatMap(check -> check.detail().stream()).toList();
    }

    @Test
    void anOsdBelowARootIsPlaced() {
        assertThat(details(crush -> {})).isEmpty();
    }

    @Test
    void anOsdThatIsUpButInNoTreeIsAWarning() {
        assertThat(details(crush -> crush.removeItem(3, false))).containsExactly("osd.3 is not in the CRUSH tree");
    }

    @Test
    void anOsdInAHostWithoutARootIsAWarning() {
        assertThat(details(crush -> crush.updateItem(3, 1, "osd.3", Map.of("host", "stray"))))
                .containsExactly("osd.3 is in host=stray");
    }

    @Test
    void aRootThatNoRuleTakesIsAPlaceAlsoWhereTheMapHasTypesAboveRoots() {
        assertThat(details(crush -> {
                    crush.setTypeName(99, "planet");
                    crush.updateItem(3, 1, "osd.3", Map.of("host", "spare", "root", "spares"));
                }))
                .isEmpty();
    }
}
