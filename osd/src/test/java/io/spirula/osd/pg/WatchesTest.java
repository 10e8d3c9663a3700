package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Notifications to watchers while connections and the PG's interval change. */
class WatchesTest {
    private static final long COOKIE = 7;

    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final ShardPgId pg = ShardPgId.replica(new PgId(cluster.map.pools().firstKey(), 0));
    private final ObjectId object = ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object"), 0x10);
    private long tid;

    @BeforeEach
    void anObjectIsWatched() {
        int primary = cluster.map.pgToUpActing(pg.pg()).actingPrimary();
        cluster.hosts
                .get(primary)
                .pgs
                .create(new OsdPgCreate2(2, Map.of(pg, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        cluster.settle();
        ask(client, ThreeOsdCluster.op(OsdOpCode.APPEND, Bytes.of("data")));
        cluster.settle();
        ask(client, watch(ObjectOpArgs.Watch.WATCH));
        cluster.settle();
        client.answers.clear();
    }

    private void ask(ThreeOsdCluster.Client from, ObjectOp op) {
        cluster.ask(from, cluster.map.epoch(), pg, object, ++tid, 0, op);
    }

    private static ObjectOp watch(int what) {
        return new ObjectOp(OsdOpCode.WATCH, new ObjectOpArgs.Watch(COOKIE, 0, what, 0, 0), Bytes.EMPTY);
    }

    private static void isTold(ThreeOsdCluster.Client watcher, int times) {
        assertThat(watcher.answers.stream().filter(m -> m instanceof WatchNotify n && n.op() == WatchNotify.Op.NOTIFY))
                .hasSize(times);
    }

    @Test
    void whatIsUnansweredIsToldAgainOverAnotherConnectionAndNotOverTheSame() {
        Bytes input = new Encoder().u32(1).u32(10).bytes(Bytes.of("hello")).toBytes();
        ask(new ThreeOsdCluster.Client(), new ObjectOp(OsdOpCode.NOTIFY, new ObjectOpArgs.Notify(1), input));
        cluster.settle();
        isTold(client, 1);
        ask(client, watch(ObjectOpArgs.Watch.RECONNECT));
        cluster.settle();
        isTold(client, 1);
        ThreeOsdCluster.Client other = new ThreeOsdCluster.Client();
        ask(other, watch(ObjectOpArgs.Watch.RECONNECT));
        cluster.settle();
        isTold(other, 1);
    }

    private static long ended(ThreeOsdCluster.Client notifier) {
        return notifier.answers.stream()
                .filter(m -> m instanceof WatchNotify n && n.op() == WatchNotify.Op.NOTIFY_COMPLETE)
                .count();
    }

    @Test
    void aNotifierThatInsistsOutlastsASilentWatcher() {
        ThreeOsdCluster.Client notifier = new ThreeOsdCluster.Client();
        Bytes input = new Encoder().u32(1).u32(5).bytes(Bytes.of("quiesce")).toBytes();
        int result = -1;
        for (int attempt = 1; attempt <= 10 && result != 0; attempt++) {
            ask(notifier, new ObjectOp(OsdOpCode.NOTIFY, new ObjectOpArgs.Notify(attempt), input));
            cluster.settle();
            while (ended(notifier) < attempt) {
                cluster.pass(Duration.ofSeconds(1));
            }
            for (var answer : notifier.answers) {
                result = answer instanceof WatchNotify n ? n.result() : result;
            }
        }
        assertThat(result).isZero();
    }

    @Test
    void aWatcherThatWasLateIsAwaitedForTheWholeTimeoutOfTheNextNotification() {
        ThreeOsdCluster.Client notifier = new ThreeOsdCluster.Client();
        Bytes input = new Encoder().u32(1).u32(10).bytes(Bytes.of("hello")).toBytes();
        for (int before = 0; before < 2; before++) {
            ask(notifier, new ObjectOp(OsdOpCode.NOTIFY, new ObjectOpArgs.Notify(1), input));
            cluster.settle();
            cluster.pass(Duration.ofSeconds(9));
            assertThat(ended(notifier)).isEqualTo(before);
            cluster.pass(Duration.ofSeconds(1));
            assertThat(ended(notifier)).isEqualTo(before + 1);
        }
    }

    @Test
    void aWatcherThatHasNotFoundTheNewPrimaryYetIsStillAwaited() {
        cluster.setUp(false, List.of(cluster.map.pgToUpActing(pg.pg()).acting().get(1)));
        ThreeOsdCluster.Client notifier = new ThreeOsdCluster.Client();
        for (int seconds : List.of(1, 10)) {
            Bytes input =
                    new Encoder().u32(1).u32(seconds).bytes(Bytes.of("hello")).toBytes();
            ask(notifier, new ObjectOp(OsdOpCode.NOTIFY, new ObjectOpArgs.Notify(1), input));
            cluster.settle();
            cluster.pass(Duration.ofSeconds(2));
            assertThat(ended(notifier)).isEqualTo(1);
        }
    }

    @Test
    void anIdleWatcherGetsTheMapThatEndsTheInterval() {
        cluster.setUp(false, List.of(cluster.map.pgToUpActing(pg.pg()).acting().get(1)));
        assertThat(client.mapsShared).isPositive();
    }

    @Test
    void whoIsAnsweredInAnotherIntervalKnowsOfItBefore() {
        ask(client, ThreeOsdCluster.op(OsdOpCode.APPEND, Bytes.of("more")));
        ask(client, watch(ObjectOpArgs.Watch.PING));
        assertThat(client.answers).as("the ping waits for the write").isEmpty();
        assertThat(client.mapsShared).isZero();
        int replica = cluster.map.pgToUpActing(pg.pg()).acting().get(1);
        cluster.setUp(false, List.of(replica));
        assertThat(client.mapsShared).isPositive();
        List<Message> answers = client.answers;
        assertThat(answers).hasSize(2).allMatch(OsdOpReply.class::isInstance);
        assertThat(((OsdOpReply) answers.get(1)).result())
                .as("nobody is connected yet")
                .isEqualTo(-110);
    }
}
