package io.spirula.osd.peering;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.erasure.ErasureCode;
import io.spirula.osd.layout.RedundancyScheme;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.pglog.EcPartialWrites;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests PGs with two coding shards, whose logs have the entries 11 to 20. */
class EcCommonLogHeadTest {
    private static final long TAIL = 10;

    private final TreeMap<PgShard, PgInfo> infos = new TreeMap<>();
    /** The shards that entries skip, by the entry's number. */
    private final Map<Long, BitSet> skipped = new TreeMap<>();

    /** The last entries whose data some shards have, although their logs go on. */
    private final Map<Integer, Long> complete = new TreeMap<>();

    private final Set<PgShard> restarted = new TreeSet<>();

    private int minSize = 3;
    private long settled = TAIL;
    private int dataShards = 2;

    /** The shards that are awaited after a read-only interval; null if there was no such interval. */
    private @Nullable List<PgShard> unheard;

    private static EVersion v(long number) {
        return new EVersion(5, number);
    }

    private void skips(long entry, int... shards) {
        for (int shard : shards) {
            skipped.computeIfAbsent(entry, e -> new BitSet()).set(shard);
        }
    }

    private RedundancyScheme layout() {
        return new StripeLayout(
                ErasureCode.of(
                        Map.of("plugin", "jerasure", "technique", "reed_sol_van", "k", "" + dataShards, "m", "2")),
                4096);
    }

    /** @param heads the head of each shard's log, or 0 if its OSD is down */
    private EcCommonLogHead of(long... heads) {
        infos.clear();
        for (int shard = 0; shard < heads.length; shard++) {
            if (heads[shard] > 0) {
                PgInfo info = PgInfo.empty(new ShardPgId(new PgId(1, 3), shard)).toBuilder()
                        .logTail(v(TAIL))
                        .lastUpdate(v(heads[shard]))
                        .lastComplete(v(complete.getOrDefault(shard, heads[shard])))
                        .settled(v(Math.min(settled, complete.getOrDefault(shard, heads[shard]))))
                        .build();
                infos.put(new PgShard(shard, shard), info);
            }
        }
        PgInfo newest = infos.values().stream()
                .max(Comparator.comparing(PgInfo::lastUpdate))
                .orElseThrow();
        List<PgLogEntry> entries = new ArrayList<>();
        for (long n = TAIL + 1; n <= newest.lastUpdate().version(); n++) {
            PgLogEntry entry =
                    PgLogEntry.of(PgLogEntry.Op.MODIFY, ObjectId.MIN, v(n), v(n - 1), ReqId.NONE, Instant.EPOCH, n);
            entries.add(
                    EcPartialWrites.skipping(entry, skipped.getOrDefault(n, new BitSet()), Bytes.EMPTY, Bytes.EMPTY));
        }
        PgLogSlice log = new PgLogSlice(newest.lastUpdate(), v(TAIL), entries, v(TAIL), v(TAIL), List.of());
        return EcCommonLogHead.of(
                unheard == null
                        ? infos
                        : EcCommonLogHead.withoutUnfinishedSettling(infos, log, layout(), restarted, unheard),
                newest,
                log,
                layout(),
                restarted,
                minSize);
    }

    private long kept(long... heads) {
        return of(heads).log().head().version();
    }

    @Test
    void undoingAWriteThatOnlyARestartedMemberLacksIsDoubtful() {
        assertThat(of(20, 19).isDoubtful()).isFalse();
        restarted.add(new PgShard(1, 1));
        assertThat(of(20, 19).isDoubtful()).isTrue();
        assertThat(of(19, 20).isDoubtful()).isFalse();
        assertThat(of(20, 19, 19).isDoubtful()).isFalse();
        assertThat(of(20, 19, 20, 20).isDoubtful()).isFalse();
    }

    @Test
    void aWriteThatOneMemberLacksIsKeptIfItSurvivesAnotherLoss() {
        assertThat(kept(20, 20, 20, 20)).isEqualTo(20);
        assertThat(kept(20, 20, 20, 19)).isEqualTo(20);
        assertThat(kept(20, 20, 19, 19)).isEqualTo(19);
        assertThat(kept(20, 20, 19)).isEqualTo(19);
        assertThat(kept(20, 19, 18, 18)).isEqualTo(18);
    }

    @Test
    void aWriteThatARestartedMemberLacksIsKeptIfMinSizeAcceptsTheOthers() {
        minSize = 2;
        assertThat(kept(20, 20, 19)).as("a running member has lost no write").isEqualTo(19);
        restarted.add(new PgShard(2, 2));
        assertThat(kept(20, 20, 19)).isEqualTo(20);
        assertThat(kept(20, 19, 19)).isEqualTo(19);
        minSize = 3;
        assertThat(kept(20, 20, 19)).isEqualTo(19);
    }

    @Test
    void aMemberHasTheWritesThatSkipIt() {
        dataShards = 4;
        skips(19, 2, 3);
        skips(20, 1, 3);
        assertThat(kept(0, 19, 20, 18, 20, 0)).isEqualTo(20);
        EcCommonLogHead head = of(0, 0, 18, 18, 20, 20);
        assertThat(head.log().head()).as("a version that is no member's head").isEqualTo(v(19));
        assertThat(head.log().entries().getLast().version()).isEqualTo(v(19));
        assertThat(head.info().lastUserVersion()).isEqualTo(19);
    }

    @Test
    void aSettledWriteIsNeverUndone() {
        settled = 18;
        assertThat(kept(20, 20, 17)).isEqualTo(20);
        assertThat(kept(20, 19, 17)).isEqualTo(19);
        assertThat(kept(20, 20, 18)).isEqualTo(18);
        assertThat(kept(20, 20, 12, 5)).isEqualTo(20);
    }

    @Test
    void aMemberThatHasGoneBackCannotTellWhetherWritesHaveSkippedTheOthers() {
        settled = 18;
        assertThat(of(18, 20).isCertain(infos, 0, layout())).isTrue();
        assertThat(of(17, 20).isCertain(infos, 0, layout())).isFalse();
    }

    @Test
    void afterAReadOnlyIntervalASettledWriteIsUndoneOnlyIfNothingCanRestoreIt() {
        settled = TAIL + 2;
        long older = TAIL + 1;
        unheard = List.of();
        assertThat(kept(settled, older, older, older)).isEqualTo(older);
        assertThat(kept(settled, settled, older, older)).isEqualTo(settled);
        assertThat(kept(settled, older, 0, 0)).isEqualTo(older);
        restarted.add(new PgShard(1, 1));
        assertThat(kept(settled, older, 0, 0)).as("if a disk may have reverted").isEqualTo(settled);
        unheard = List.of(new PgShard(3, 3));
        assertThat(kept(settled, older, older, 0)).isEqualTo(settled);
    }

    @Test
    void afterAReadOnlyIntervalTheSettledWritesStayThatCanBeRestored() {
        settled = TAIL + 3;
        unheard = List.of();
        assertThat(kept(TAIL + 3, TAIL + 2, TAIL + 1, TAIL + 1)).isEqualTo(TAIL + 2);
    }

    @Test
    void aShardWithOnlyTheLogEntryDoesNotKeepASettledWrite() {
        settled = TAIL + 2;
        long older = TAIL + 1;
        unheard = List.of();
        complete.put(1, older);
        assertThat(kept(settled, settled, older, older)).isEqualTo(older);
        assertThat(kept(settled, settled, settled, older)).isEqualTo(settled);
        assertThat(kept(settled, settled)).as("if no shard has undone it").isEqualTo(settled);
    }
}
