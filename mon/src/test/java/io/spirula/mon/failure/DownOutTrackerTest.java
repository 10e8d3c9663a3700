package io.spirula.mon.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdXInfo;
import io.spirula.common.maps.Racks;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DownOutTrackerTest {
    private static final OsdMap MAP = Racks.of(2, 5, 2);

    private static List<Integer> due(OsdMap map, long seconds, OsdFailureSettings settings) {
        DownOutTracker down = new DownOutTracker();
        down.follow(map, 0);
        return down.due(map, FailureFixtures.at(seconds), settings).stream()
                .map(DownOutTracker.MarkOutDecision::osd)
                .toList();
    }

    @Test
    void whatIsDownGoesOutAfterTheInterval() {
        OsdMap map = Racks.down(MAP, 3);
        assertThat(due(map, 599, FailureFixtures.settings())).isEmpty();
        assertThat(due(map, 600, FailureFixtures.settings())).containsExactly(3);
        assertThat(due(map, 30, FailureFixtures.settings("mon osd down out interval = 30")))
                .containsExactly(3);
        assertThat(due(map, 100_000, FailureFixtures.settings("mon osd down out interval = 0")))
                .isEmpty();
    }

    @Test
    void whatWasUpMeanwhileIsTimedAnew() {
        DownOutTracker down = new DownOutTracker();
        down.follow(Racks.down(MAP, 3), 0);
        down.follow(MAP, 500_000_000_000L);
        down.follow(Racks.down(MAP, 3), 550_000_000_000L);
        assertThat(down.due(Racks.down(MAP, 3), FailureFixtures.at(700), FailureFixtures.settings()))
                .isEmpty();
        assertThat(down.due(Racks.down(MAP, 3), FailureFixtures.at(1150), FailureFixtures.settings()))
                .hasSize(1);
    }

    @Test
    void whatWasLaggyBeforeStaysInForLonger() {
        OsdMap map = Racks.with(Racks.down(MAP, 3), 3, o -> o.withXInfo(OsdXInfo.NONE.withLaggy(1, 100)));
        OsdFailureSettings settings = FailureFixtures.settings("mon osd laggy halflife = 1000000000");
        assertThat(due(map, 690, settings)).isEmpty();
        assertThat(due(map, 700, settings)).containsExactly(3);
        assertThat(due(map, 600, FailureFixtures.settings("mon osd adjust down out interval = false")))
                .containsExactly(3);
    }

    @Test
    void nooutKeepsInWhatItIsSetOn() {
        OsdMap map = Racks.down(MAP, 3);
        assertThat(due(map.toBuilder().flags(OsdMapFlag.NOOUT.mask()).build(), 900, FailureFixtures.settings()))
                .isEmpty();
        assertThat(due(
                        Racks.with(map, 3, o -> o.withState(o.state() | OsdState.NOOUT)),
                        900,
                        FailureFixtures.settings()))
                .isEmpty();
        Integer host = map.crushMap().itemId("h1");
        TreeMap<Integer, Integer> flags = new TreeMap<>(java.util.Map.of(host, OsdState.NOOUT));
        assertThat(due(map.toBuilder().crushNodeFlags(flags).build(), 900, FailureFixtures.settings()))
                .isEmpty();
    }

    @Test
    void noMoreGoOutThanTheRatioAllows() {
        OsdMap map = Racks.down(MAP, 0, 2, 4, 6, 8, 10, 12, 14);
        // Three quarters of the 20 OSDs must be in before another one is marked out. With 15 of them in, the sixth
        // may still be marked out.
        assertThat(due(map, 600, FailureFixtures.settings())).containsExactly(0, 2, 4, 6, 8, 10);
        assertThat(due(map, 600, FailureFixtures.settings("mon osd min in ratio = 1")))
                .containsExactly(0);
    }

    @Test
    void aRackThatIsDownAsAWholeStaysInAndIsTimedAnew() {
        OsdMap rack = Racks.down(MAP, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        OsdFailureSettings settings = FailureFixtures.settings("mon osd min in ratio = 0");
        assertThat(due(rack, 900, settings)).isEmpty();
        assertThat(due(
                        rack,
                        900,
                        FailureFixtures.settings("mon osd min in ratio = 0", "mon osd down out subtree limit = root")))
                .hasSize(10);
        assertThat(due(
                        Racks.down(MAP, 4, 5),
                        900,
                        FailureFixtures.settings("mon osd min in ratio = 0", "mon osd down out subtree limit = host")))
                .isEmpty();
        DownOutTracker down = new DownOutTracker();
        down.follow(rack, 0);
        assertThat(down.due(rack, FailureFixtures.at(599), settings)).isEmpty();
        OsdMap nearly = Racks.with(rack, 0, o -> o.withState(o.state() | OsdState.UP));
        down.follow(nearly, 600_000_000_000L);
        assertThat(down.due(nearly, FailureFixtures.at(1198), settings)).isEmpty();
        assertThat(down.due(nearly, FailureFixtures.at(1199), settings)).hasSize(9);
    }

    @Test
    void aLargerBucketStaysInIfTheHierarchyLacksTheTypeOfTheLimit() {
        OsdFailureSettings settings = FailureFixtures.settings("mon osd down out subtree limit = chassis");
        assertThat(due(Racks.down(MAP, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9), 900, settings))
                .isEmpty();
        assertThat(due(Racks.down(MAP, 4, 5), 900, settings)).containsExactly(4, 5);
    }

    @Test
    void whatIsDestroyedHasAnIntervalOfItsOwn() {
        OsdMap map = Racks.with(Racks.down(MAP, 3), 3, o -> o.withState(o.state() | OsdState.DESTROYED));
        assertThat(due(map, 50, FailureFixtures.settings("mon osd destroyed out interval = 50")))
                .containsExactly(3);
        assertThat(due(map, 90_000, FailureFixtures.settings("mon osd destroyed out interval = 0")))
                .isEmpty();
    }

    @Test
    void whatIsOutAlreadyIsLeftAlone() {
        assertThat(due(
                        Racks.with(Racks.down(MAP, 3), 3, o -> o.withWeight(OsdMapEntry.OUT)),
                        900,
                        FailureFixtures.settings()))
                .isEmpty();
    }
}
