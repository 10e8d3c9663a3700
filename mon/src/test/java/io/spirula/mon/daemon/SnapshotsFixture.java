package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.PoolOpReply;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;

/** The base of tests that create and remove the snapshots of a pool with two PGs on one OSD. */
public abstract class SnapshotsFixture<M extends TestMonitor> extends MonitorFixture<M> {
    protected static final int POOL = 1;

    protected final FakeConnection osd = mon.bootOsd(0);

    protected SnapshotsFixture(M mon) {
        super(mon);
    }

    @BeforeEach
    protected void createPool() {
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":2}");
        assertThat(map().poolId("p")).isEqualTo(POOL);
    }

    protected PoolOpReply request(int op, long snap, String name) {
        mon.monitor.dispatch(mon.admin, new PoolOp(1, 0, TestMonitor.FSID, POOL, op, 0, snap, name, 0));
        mon.reactor.settle();
        return mon.admin.last(PoolOpReply.class);
    }

    protected long create() {
        PoolOpReply reply = request(PoolOp.CREATE_UNMANAGED_SNAP, 0, "");
        assertThat(reply.result()).isZero();
        return new Decoder(Objects.requireNonNull(reply.response())).u64();
    }

    protected int remove(long snap) {
        return request(PoolOp.DELETE_UNMANAGED_SNAP, snap, "").result();
    }
}
