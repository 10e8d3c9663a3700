package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests operations on objects whose metadata must first be read from a slow disk. */
class ColdObjectsTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final ArrayDeque<Runnable> reads = new ArrayDeque<>();
    private final ShardPgId pg = placementGroup(0);
    private final ShardPgId other = placementGroup(1);

    private ShardPgId placementGroup(int seed) {
        return ShardPgId.replica(new PgId(cluster.map.pools().firstKey(), seed));
    }

    @BeforeEach
    void twoPgsHaveObjects() {
        for (ShardPgId id : List.of(pg, other)) {
            cluster.primary(id)
                    .pgs
                    .create(new OsdPgCreate2(
                            2, Map.of(id, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        }
        cluster.settle();
        write(1, pg, "cold", "old");
        write(2, pg, "warm", "old");
        write(3, other, "warm", "old");
        cluster.restart();
        client.answers.clear();
        cluster.reads = reads::add;
    }

    private void send(long tid, ShardPgId to, String name, OsdOpCode code, String data) {
        ObjectId object = ObjectId.head(
                to.pg().pool(),
                Bytes.EMPTY,
                Bytes.EMPTY,
                Bytes.of(name),
                to.pg().seed());
        cluster.ask(client, cluster.map.epoch(), to, object, tid, 0, ThreeOsdCluster.op(code, Bytes.of(data)));
    }

    private void write(long tid, ShardPgId to, String name, String data) {
        send(tid, to, name, OsdOpCode.WRITEFULL, data);
        cluster.settle();
    }

    private void read(long tid, ShardPgId to, String name) {
        send(tid, to, name, OsdOpCode.READ, "");
    }

    private List<Long> answered() {
        return client.answers.stream().map(a -> ((OsdOpReply) a).tid()).toList();
    }

    private String data(int answer) {
        return ((OsdOpReply) client.answers.get(answer))
                .ops()
                .getFirst()
                .output()
                .utf8();
    }

    private void theDiskReads() {
        cluster.isCold = () -> false;
        cluster.reads = Runnable::run;
        while (!reads.isEmpty()) {
            reads.remove().run();
        }
        cluster.settle();
    }

    @Test
    void itsRequestsWaitInTheirOrderAndThoseForOthersDoNot() {
        cluster.isCold = () -> true;
        read(10, pg, "cold");
        cluster.isCold = () -> false;
        write(11, pg, "cold", "new");
        read(12, pg, "cold");
        write(13, pg, "warm", "new");
        assertThat(answered()).containsExactly(13L);
        theDiskReads();
        assertThat(answered()).containsExactly(13L, 10L, 11L, 12L);
        assertThat(data(1)).isEqualTo("old");
        assertThat(data(3)).isEqualTo("new");
        assertThat(client.held).isZero();
    }

    @Test
    void aWriteThatHasToWaitOnceMoreStaysBeforeTheNextOne() {
        ArrayDeque<Boolean> answers = new ArrayDeque<>(List.of(true, true));
        cluster.isCold = () -> !answers.isEmpty() && answers.remove();
        send(10, pg, "cold", OsdOpCode.APPEND, ", first");
        send(11, pg, "cold", OsdOpCode.APPEND, ", second");
        reads.remove().run(); // both could go on, but the first waits again
        assertThat(answers).isEmpty();
        assertThat(reads).hasSize(1);
        theDiskReads();
        read(12, pg, "cold");
        assertThat(answered()).containsExactly(10L, 11L, 12L);
        assertThat(data(2)).isEqualTo("old, first, second");
    }

    @Test
    void aRequestThatWaitsWhenTheIntervalEndsIsCarriedOutInTheNextOne() {
        cluster.isCold = () -> true;
        send(10, pg, "cold", OsdOpCode.APPEND, " and new");
        cluster.isCold = () -> false;
        int replica = (cluster.map.pgToUpActing(pg.pg()).actingPrimary() + 1) % 3;
        cluster.setUp(false, List.of(replica));
        theDiskReads();
        read(11, pg, "cold");
        cluster.settle();
        assertThat(answered()).containsExactly(10L, 11L);
        assertThat(data(1)).isEqualTo("old and new");
        assertThat(client.held).isZero();
    }

    @Test
    void replicasCarryOutAPgsWritesInTheirOrderAndOthersMeanwhile() {
        send(10, pg, "cold", OsdOpCode.APPEND, " and new");
        cluster.isCold = () -> true;
        cluster.deliver();
        cluster.isCold = () -> false;
        write(11, pg, "warm", "new");
        write(12, other, "warm", "new");
        assertThat(answered()).containsExactly(12L);
        theDiskReads();
        assertThat(answered()).containsExactly(12L, 10L, 11L);
    }
}
