package io.spirula.mon.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdXInfo;
import io.spirula.common.maps.Racks;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OsdBootChangesTest {
    private static OsdMap outWith(int state, int oldWeight) {
        return Racks.with(
                Racks.of(1, 1, 2),
                0,
                o -> o.withState(OsdState.EXISTS | state)
                        .withWeight(OsdMapEntry.OUT)
                        .withXInfo(OsdXInfo.NONE.withOldWeight(oldWeight)));
    }

    @ParameterizedTest
    @CsvSource({
        // state, old weight, option, new weight
        "new,     0,     '',                                        65536",
        "new,     0,     'mon osd auto mark new in = false',        0",
        "autoout, 0,     '',                                        65536",
        "autoout, 32768, '',                                        32768",
        "autoout, 32768, 'mon osd auto mark auto out in = false',   0",
        // An operator marked this OSD out, so it stays out.
        "out,     32768, '',                                        0",
        "out,     32768, 'mon osd auto mark in = true',             32768",
    })
    void anOsdComesInWithTheWeightThatItHad(String state, int oldWeight, String option, int weight) {
        int bits = state.equals("new") ? OsdState.NEW : state.equals("autoout") ? OsdState.AUTOOUT : 0;
        OsdBootChanges how =
                OsdBootChanges.of(outWith(bits, oldWeight), 0, 0, Racks.NOW, FailureFixtures.settings(option));
        assertThat(how.weight()).isEqualTo(weight);
        assertThat(how.xinfo().oldWeight()).isEqualTo(weight == 0 ? oldWeight : 0);
    }

    /** Only a new weight ends the state {@code new}, in which an OSD's failure raises no OSD_DOWN. */
    @ParameterizedTest
    @CsvSource({"65536, ''", "32768, ''", "65536, 'mon osd auto mark new in = false'"})
    void anOsdThatWasReplacedWhileItWasInGetsItsWeightAgain(int weight, String option) {
        OsdMap map = Racks.with(outWith(OsdState.NEW, 0), 0, o -> o.withWeight(weight));
        OsdBootChanges how = OsdBootChanges.of(map, 0, 0, Racks.NOW, FailureFixtures.settings(option));
        assertThat(how.weight()).isEqualTo(weight);
    }

    @Test
    void noinKeepsItOut() {
        OsdMap map = outWith(OsdState.AUTOOUT, 0).toBuilder()
                .flags(OsdMapFlag.NOIN.mask())
                .build();
        assertThat(OsdBootChanges.of(map, 0, 0, Racks.NOW, FailureFixtures.settings())
                        .weight())
                .isEqualTo(OsdMapEntry.OUT);
    }

    @Test
    void aProcessThatWasUpBeforeWasLaggyAndANewOneWasNot() {
        OsdXInfo downTenSeconds = OsdXInfo.NONE.withDownStamp(Racks.NOW.minusSeconds(10));
        OsdMap map = Racks.with(Racks.of(1, 1, 2), 0, o -> o.withXInfo(downTenSeconds));
        OsdXInfo once = OsdBootChanges.of(map, 0, 7, Racks.NOW, FailureFixtures.settings())
                .xinfo();
        assertThat(once.laggyProbability()).isCloseTo(0.3f, Offset.offset(1e-6f));
        assertThat(once.laggyInterval()).isEqualTo(3);
        OsdMap again = Racks.with(map, 0, o -> o.withXInfo(once.withDownStamp(Racks.NOW.minusSeconds(10_000))));
        OsdXInfo twice = OsdBootChanges.of(again, 0, 7, Racks.NOW, FailureFixtures.settings())
                .xinfo();
        assertThat(twice.laggyProbability()).isCloseTo(0.51f, Offset.offset(1e-6f));
        assertThat(twice.laggyInterval()).isEqualTo(92); // The average of at most 300 (weight 0.3) and 3 (weight 0.7).
        OsdMap restarted = Racks.with(map, 0, o -> o.withXInfo(twice));
        OsdXInfo after = OsdBootChanges.of(restarted, 0, 0, Racks.NOW, FailureFixtures.settings())
                .xinfo();
        assertThat(after.laggyProbability()).isCloseTo(0.357f, Offset.offset(1e-6f));
        assertThat(after.laggyInterval()).isEqualTo(64);
    }
}
