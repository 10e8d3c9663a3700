package io.spirula.mgr.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.Clock;
import io.spirula.common.maps.InitialOsdMap;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProgressTrackerTest {
    private static final long CLEAN = PgState.ACTIVE | PgState.CLEAN;
    private static final long BACKFILLING = PgState.ACTIVE | PgState.BACKFILLING;

    private Instant now = Instant.ofEpochSecond(1_000_000);
    private boolean enabled = true;
    private boolean active = true;
    private final ProgressTracker progress = new ProgressTracker(
            new Clock() {
                @Override
                public Instant now() {
                    return now;
                }

                @Override
                public long nanoTime() {
                    return 0;
                }
            },
            new Random(1),
            () -> enabled);
    private OsdMap map = up();
    private final TreeMap<PgId, PgStats> pgs = new TreeMap<>();

    private static OsdMap up() {
        OsdMap plain = InitialOsdMap.withPool(InitialOsdMap.of(Uuid.ZERO, Instant.EPOCH, 4, "osd"), 2, 2);
        List<OsdMapEntry> rows = new ArrayList<>();
        plain.osds()
                .forEach(
                        o -> rows.add(o.withState(OsdState.EXISTS | OsdState.UP).withWeight(OsdMapEntry.IN)));
        return plain.toBuilder().epoch(2).osds(rows).build();
    }

    private void weigh(int osd, int weight) {
        List<OsdMapEntry> rows = new ArrayList<>(map.osds());
        rows.set(osd, rows.get(osd).withWeight(weight));
        map = map.toBuilder().epoch(map.epoch() + 1).osds(rows).build();
        progress.follow(map, active);
    }

    @BeforeEach
    void followTheFirstMap() {
        progress.follow(map, active);
    }

    @Test
    void anOsdThatIsMarkedOutBeforeTheFirstTickHasItsEvent() {
        for (int seed = 0; seed < map.pools().firstEntry().getValue().pgNum(); seed++) {
            report(seed, CLEAN, 0);
        }
        weigh(1, 0);
        tick();
        assertThat(progress.events())
                .extracting(ProgressTracker.TrackedProgressEvent::message)
                .containsExactly("Rebalancing after osd.1 marked out");
    }

    @Test
    void anOsdThatIsMarkedOutAndInBetweenTwoTicksHasBothEvents() {
        tick();
        weigh(1, 0);
        weigh(1, OsdMapEntry.IN);
        assertThat(progress.completed())
                .extracting(ProgressTracker.TrackedProgressEvent::message)
                .containsExactly("Rebalancing after osd.1 marked out");
        assertThat(progress.events())
                .extracting(ProgressTracker.TrackedProgressEvent::message)
                .containsExactly("Rebalancing after osd.1 marked in");
    }

    private void report(int seed, long state, long lacking) {
        long pool = map.pools().firstKey();
        ObjectStats counts = ObjectStats.ZERO.with(Counter.OBJECTS_MISPLACED, lacking);
        pgs.put(new PgId(pool, seed), stats(map.epoch(), state, counts));
    }

    private static PgStats stats(int epoch, long state, ObjectStats counts) {
        return PgStats.EMPTY.with(b -> {
            b.reportedSequence = 1;
            b.reportedEpoch = epoch;
            b.state = state;
            b.stats = counts;
        });
    }

    private void tick() {
        now = now.plusSeconds(5);
        progress.tick(map, pgs);
    }

    @Test
    void aCleanClusterHasNoEvents() {
        report(0, CLEAN, 0);
        tick();
        assertThat(progress.events()).isEmpty();
    }

    @Test
    void recoveryProgressAndRemainingTimeAreBasedOnObjects() {
        report(0, BACKFILLING, 99);
        report(1, BACKFILLING, 899);
        tick();
        assertThat(progress.events())
                .extracting(ProgressTracker.TrackedProgressEvent::message)
                .containsExactly("Global Recovery Event");
        assertThat(progress.events().getFirst().remaining(now)).isNull();
        report(0, CLEAN, 0);
        report(1, BACKFILLING, 399);
        tick();
        tick();
        ProgressTracker.TrackedProgressEvent event = progress.events().getFirst();
        assertThat(event.done()).isEqualTo(0.6);
        // 600 of 1000 objects took ten seconds.
        assertThat(event.remaining(now)).isEqualTo(Duration.ofSeconds(6));
        report(1, CLEAN, 0);
        tick();
        assertThat(progress.events()).isEmpty();
        assertThat(progress.completed())
                .extracting(ProgressTracker.TrackedProgressEvent::done)
                .containsExactly(1.0);
    }

    @Test
    void anOutOsdHasItsOwnEventUntilItsPgsAreCleanOrItIsIn() {
        for (int seed = 0; seed < map.pools().firstEntry().getValue().pgNum(); seed++) {
            report(seed, CLEAN, 0);
        }
        tick();
        weigh(1, 0);
        tick();
        assertThat(progress.events())
                .extracting(ProgressTracker.TrackedProgressEvent::message)
                .containsExactly("Rebalancing after osd.1 marked out");
        assertThat(progress.events().getFirst().done()).isZero(); // There has been no report since.
        weigh(1, OsdMapEntry.IN);
        tick();
        assertThat(progress.completed())
                .extracting(ProgressTracker.TrackedProgressEvent::message)
                .containsExactly("Rebalancing after osd.1 marked out");
        assertThat(progress.events())
                .extracting(ProgressTracker.TrackedProgressEvent::message)
                .containsExactly("Rebalancing after osd.1 marked in");
    }

    @Test
    void nothingIsFollowedWhileTheModuleIsOff() {
        enabled = false;
        report(0, BACKFILLING, 99);
        tick();
        assertThat(progress.events()).isEmpty();
    }

    @Test
    void aNewManagerReconstructsRunningEvents() {
        active = false;
        weigh(1, 0);
        int pgNum = map.pools().firstEntry().getValue().pgNum();
        for (int seed = 0; seed < pgNum; seed++) {
            tick(); // The event starts when all placement groups have reported.
            assertThat(progress.events())
                    .extracting(ProgressTracker.TrackedProgressEvent::osd)
                    .doesNotContain(1);
            report(seed, BACKFILLING, 10);
        }
        tick();
        assertThat(progress.events())
                .extracting(ProgressTracker.TrackedProgressEvent::message)
                .contains("Rebalancing after osd.1 marked out", "Global Recovery Event");
        for (int seed = 0; seed < pgNum; seed++) {
            report(seed, CLEAN, 0);
        }
        tick();
        assertThat(progress.events()).isEmpty();
    }

    @Test
    void anOsdThatHasLongBeenOutIsNoEventForAnotherManager() {
        active = false;
        weigh(1, 0);
        for (int seed = 0; seed < map.pools().firstEntry().getValue().pgNum(); seed++) {
            report(seed, CLEAN, 0);
        }
        tick();
        assertThat(progress.events()).isEmpty();
        assertThat(progress.completed()).isEmpty();
    }
}
