package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests requests that arrive before the OSD has their client's map. */
class WaitingForMapTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final ShardPgId pg = ShardPgId.replica(new PgId(cluster.map.pools().firstKey(), 0));

    /** A watcher that does not know of a new interval takes the reply to its ping for the end of its watch. */
    @Test
    void theClientGetsTheMapsThatTheOsdHasTakenBeyondTheOneItWaitedFor() {
        cluster.primary(pg)
                .pgs
                .create(new OsdPgCreate2(2, Map.of(pg, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        cluster.settle();
        ObjectId object = ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object"), 0);
        cluster.ask(client, 3, pg, object, 1, 0, ThreeOsdCluster.op(OsdOpCode.STAT, Bytes.EMPTY));
        assertThat(client.answers).isEmpty();

        cluster.next(cluster.map.toBuilder(), 2);

        assertThat(client.answers).hasSize(1);
        assertThat(client.mapsShared).isPositive();
    }

    @Test
    void aRequestDoesNotWaitForAShardThatThePoolDoesNotHave() {
        ObjectId object = ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object"), 0);

        cluster.ask(client, 2, pg.at(7), object, 1, 0, ThreeOsdCluster.op(OsdOpCode.STAT, Bytes.EMPTY));

        assertThat(client.held).isZero();
    }

    @Test
    void aRequestDoesNotWaitForEver() {
        ObjectId object = ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object"), 0);
        cluster.ask(client, 1000, pg, object, 1, 0, ThreeOsdCluster.op(OsdOpCode.STAT, Bytes.EMPTY));
        cluster.primary(pg).pgs.expireWaiting();
        assertThat(client.held).isPositive();

        cluster.pass(Duration.ofMinutes(6));
        cluster.primary(pg).pgs.expireWaiting();
        assertThat(client.held).isZero();
    }
}
