package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.message.pg.OsdPgPull;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients write to an object whose record cannot be read on one OSD or on all. */
class DamagedRecordTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final ShardPgId pg = ShardPgId.replica(new PgId(cluster.map.pools().firstKey(), 0));
    private final List<Integer> members = cluster.map.pgToUpActing(pg.pg()).acting();
    private final ObjectId object = named("object");
    private final ObjectId other = named("other");
    private long tid;

    private ObjectId named(String name) {
        return ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name), 0x10);
    }

    @BeforeEach
    void begin() {
        cluster.primary(pg)
                .pgs
                .create(new OsdPgCreate2(2, Map.of(pg, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        cluster.settle();
        send(object, OsdOpCode.WRITEFULL, "old");
        send(other, OsdOpCode.WRITEFULL, "old");
        assertThat(results()).containsExactly(0, 0);
    }

    private void send(ObjectId to, OsdOpCode code, String data) {
        cluster.ask(client, cluster.map.epoch(), pg, to, ++tid, 0, ThreeOsdCluster.op(code, Bytes.of(data)));
    }

    private List<Integer> results() {
        cluster.settle();
        List<Integer> results = new ArrayList<>();
        client.answers.forEach(answer -> results.add(((OsdOpReply) answer).result()));
        assertThat(client.answers)
                .extracting(answer -> ((OsdOpReply) answer).tid())
                .isSorted();
        client.answers.clear();
        return results;
    }

    private void damage(int member, MemoryStore.DamagedObjectPart part) {
        MemoryStore store = cluster.hosts.get(members.get(member)).memory;
        assertThat(store.damage(CollectionId.of(pg), object, part)).isTrue();
    }

    private void assertAllHave(ObjectId which, String data) {
        for (ThreeOsdCluster.Host host : cluster.hosts) {
            assertThat(host.memory.isDamaged(CollectionId.of(pg), which)).isFalse();
            assertThat(host.memory.data(CollectionId.of(pg), which))
                    .as("osd." + host.whoami())
                    .isEqualTo(data.isEmpty() ? null : Bytes.of(data));
        }
    }

    private void assertIsReported(int member) {
        assertThat(cluster.clusterLog).anyMatch(line -> line.contains(" copy of " + object) && line.startsWith("[ERR"));
        assertThat(cluster.hosts.get(members.get(member)).pgs.shardsRepaired()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void itIsRepairedAndTheWritesAreCarriedOut(int member) {
        damage(member, MemoryStore.DamagedObjectPart.RECORD);
        send(object, OsdOpCode.APPEND, "+a");
        send(object, OsdOpCode.APPEND, "+b");
        send(other, OsdOpCode.APPEND, "+a");
        send(object, OsdOpCode.APPEND, "+c");
        cluster.settle();
        assertThat(client.answers).hasSize(4);
        client.answers.clear();
        assertAllHave(object, "old+a+b+c");
        assertAllHave(other, "old+a");
        assertIsReported(member);
        send(object, OsdOpCode.APPEND, "+d");
        assertThat(results()).containsExactly(0);
        assertAllHave(object, "old+a+b+c+d");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void itCanBeDeleted(int member) {
        damage(member, MemoryStore.DamagedObjectPart.RECORD);
        send(object, OsdOpCode.APPEND, "+a");
        send(object, OsdOpCode.DELETE, "");
        assertThat(results()).containsExactly(0, 0);
        assertAllHave(object, "");
        send(object, OsdOpCode.APPEND, "new");
        assertThat(results()).containsExactly(0);
        assertAllHave(object, "new");
    }

    /** The object's info is cached, but its record is not. */
    @Test
    void aReplicaThatLearnsOfItWhileWritesAreOnTheirWayHasThemAll() {
        damage(1, MemoryStore.DamagedObjectPart.RECORD);
        send(object, OsdOpCode.APPEND, "+a");
        cluster.deliver();
        send(object, OsdOpCode.APPEND, "+b");
        send(object, OsdOpCode.APPEND, "+c");
        assertThat(results()).containsExactly(0, 0, 0);
        assertAllHave(object, "old+a+b+c");
    }

    /** The log does not tell the object's version any more, and neither does its record. */
    @Test
    void aBackfillGetsAnotherCopyOfWhatThePrimaryCannotRead() {
        cluster.logLimits = new PgLog.Limits(2, 1, 100, 100);
        cluster.next(cluster.map.toBuilder()
                .nearfullRatio(.8f)
                .backfillfullRatio(.9f)
                .fullRatio(.95f));
        int away = members.getLast();
        cluster.setUp(false, List.of(away));
        cluster.pass(Duration.ofSeconds(20));
        send(object, OsdOpCode.APPEND, "+a");
        for (int i = 0; i < 9; i++) {
            send(other, OsdOpCode.APPEND, "+" + i);
            results();
        }
        damage(0, MemoryStore.DamagedObjectPart.RECORD);
        cluster.arrives = message -> !(message instanceof OsdPgPull);
        cluster.setUp(true, List.of(away));
        backfill();
        cluster.arrives = message -> true;
        cluster.restart();
        backfill();
        assertAllHave(object, "old+a");
        assertAllHave(other, "old+0+1+2+3+4+5+6+7+8");
    }

    @Test
    void itsPgsSizeIsAnEstimateAfterASplitUntilItCanBeRead() {
        damage(0, MemoryStore.DamagedObjectPart.RECORD);
        PgPool pool = Objects.requireNonNull(cluster.map.pool(pg.pg().pool()));
        PgPool larger = pool.toBuilder()
                .pgNum(pool.pgNum() * 2)
                .pgNumTarget(pool.pgNum() * 2)
                .pgNumPending(pool.pgNum() * 2)
                .build();
        cluster.next(cluster.map.toBuilder().pools(new TreeMap<>(Map.of(pg.pg().pool(), larger))));
        cluster.pass(Duration.ofSeconds(20));
        PlacementGroup placementGroup =
                Objects.requireNonNull(cluster.primary(pg).pgs.byId().get(pg));
        assertThat(placementGroup.stats().invalid().stats()).isTrue();
        client.answers.clear(); // it was told to wait for the split
        send(object, OsdOpCode.APPEND, "+a");
        assertThat(results()).containsExactly(0);
        assertThat(placementGroup.stats().invalid().stats()).isFalse();
        assertThat(placementGroup.stats().stats().get(ObjectStats.Counter.BYTES))
                .isEqualTo("old+aold".length());
    }

    private void backfill() {
        for (int i = 0; i < 5; i++) {
            cluster.grantActing();
            cluster.pass(Duration.ofSeconds(20));
        }
    }

    @Test
    void aWriteIsNotAcknowledgedBeforeTheReplicaHasTheObject() {
        damage(1, MemoryStore.DamagedObjectPart.RECORD);
        cluster.watched = message -> {
            if (message instanceof io.spirula.common.message.pg.OsdPgPush) {
                assertThat(client.answers).isEmpty();
            }
        };
        send(object, OsdOpCode.APPEND, "+a");
        assertThat(results()).containsExactly(0);
        assertAllHave(object, "old+a");
    }

    @ParameterizedTest
    @EnumSource(names = {"BLOCK", "RECORD"})
    void whereAllCopiesAreBadItsOperationsFailAndNothingElseSuffers(MemoryStore.DamagedObjectPart part) {
        for (int member = 0; member < 3; member++) {
            damage(member, part);
        }
        send(object, OsdOpCode.READ, "");
        send(other, OsdOpCode.APPEND, "+a");
        assertThat(results()).containsExactlyInAnyOrder(-Errno.EIO, 0);
        send(object, OsdOpCode.APPEND, "+a");
        send(object, OsdOpCode.READ, "");
        assertThat(results()).containsExactly(-Errno.EIO, -Errno.EIO);
        assertAllHave(other, "old+a");
        cluster.restart();
        send(other, OsdOpCode.APPEND, "+b");
        assertThat(results()).containsExactly(0);
        assertAllHave(other, "old+a+b");
        send(object, OsdOpCode.READ, "");
        assertThat(results()).containsExactly(-Errno.EIO);
        List<String> said = new ArrayList<>();
        Objects.requireNonNull(cluster.primary(pg).pgs.byId().get(pg))
                .markUnfoundLost(false, outcome -> said.add(outcome.text()));
        cluster.settle();
        assertThat(said).containsExactly("pg has 1 objects unfound and apparently lost marking");
        send(object, OsdOpCode.APPEND, "new");
        assertThat(results()).containsExactly(0);
        assertAllHave(object, "new");
    }
}
