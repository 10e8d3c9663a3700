package io.spirula.osd.peering;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ActingSetChoiceTest {
    private static final PgShard SELF = PgShard.replica(0);

    /** Returns a complete copy whose log has the entries after {@code tail} up to {@code head}. */
    private static PgInfo copy(long tail, long head) {
        PgInfo empty = PgInfo.empty(ShardPgId.replica(new PgId(1, 3)));
        return empty.toBuilder()
                .history(PgHistory.EMPTY.with(b -> b.epochCreated = 1))
                .logTail(new EVersion(5, tail))
                .lastUpdate(new EVersion(5, head))
                .lastComplete(new EVersion(5, head))
                .started(5, 5)
                .build();
    }

    private static final ActingSetThresholds COSTS = new ActingSetThresholds(30, 20);

    private static ActingSetChoice choose(PgInfo... copies) {
        TreeMap<PgShard, PgInfo> infos = new TreeMap<>();
        for (int osd = 0; osd < copies.length; osd++) {
            infos.put(PgShard.replica(osd), copies[osd]);
        }
        ActingSetChoice choice = ActingSetChoice.of(
                SELF, SimulatedMap.first(copies.length, copies.length, 2).view(), infos, COSTS);
        assertThat(choice).isNotNull();
        return java.util.Objects.requireNonNull(choice);
    }

    @Test
    void anOsdBehindEveryLogIsBackfilled() {
        ActingSetChoice choice = choose(copy(10, 18), copy(10, 20), copy(1, 6));
        assertThat(choice.authority()).isEqualTo(PgShard.replica(1));
        assertThat(choice.want()).isEqualTo(List.of(0, 1));
        assertThat(choice.backfill()).containsExactly(PgShard.replica(2));
    }

    /** As a backfill target, such an OSD would never finish, because its copy is complete already. */
    @Test
    void anOsdBehindTheAuthoritysLogActsIfThePrimarysLogReachesBackToIt() {
        ActingSetChoice choice = choose(copy(2, 18), copy(10, 20), copy(1, 6));
        assertThat(choice.authority()).isEqualTo(PgShard.replica(1));
        assertThat(choice.want()).isEqualTo(List.of(0, 1, 2));
        assertThat(choice.backfill()).isEmpty();
    }

    @Test
    void anOsdThatMissesManyObjectsIsRecoveredWithoutActing() {
        ActingSetChoice choice = choose(copy(2, 50), copy(2, 50), copy(2, 29));
        assertThat(choice.want()).isEqualTo(List.of(0, 1));
        assertThat(choice.asyncRecovery()).containsExactly(PgShard.replica(2));
        assertThat(choice.participants(SimulatedMap.first(3, 3, 2).view())).hasSize(3);
        assertThat(choose(copy(2, 50), copy(2, 50), copy(2, 30)).want()).isEqualTo(List.of(0, 1, 2));
    }

    @Test
    void missingObjectsCountLikeMissingLogEntries() {
        ActingSetChoice choice = choose(copy(2, 50), copy(2, 50), PgInfoUpdates.withMissing(copy(2, 45), 16));
        assertThat(choice.asyncRecovery()).containsExactly(PgShard.replica(2));
        assertThat(choose(copy(2, 50), copy(2, 50), PgInfoUpdates.withMissing(copy(2, 45), 15))
                        .asyncRecovery())
                .isEmpty();
    }

    @Test
    void minSizeOsdsActEvenIfTheyMissManyObjects() {
        ActingSetChoice choice = choose(copy(2, 100), copy(2, 70), copy(2, 60));
        assertThat(choice.want()).isEqualTo(List.of(0, 1));
        assertThat(choice.asyncRecovery()).containsExactly(PgShard.replica(2));
    }

    @Test
    void anOsdThatMissesManyObjectsDoesNotBecomePrimary() {
        ActingSetChoice choice = choose(copy(2, 19), copy(2, 50), copy(2, 50));
        assertThat(choice.authority()).isEqualTo(PgShard.replica(1));
        assertThat(choice.want()).isEqualTo(List.of(1, 2));
        assertThat(choice.asyncRecovery()).containsExactly(SELF);
        assertThat(choose(copy(2, 31), copy(2, 50), copy(2, 50)).want()).isEqualTo(List.of(0, 1, 2));
    }
}
