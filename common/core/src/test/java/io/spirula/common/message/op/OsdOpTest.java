package io.spirula.common.message.op;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class OsdOpTest {
    @Test
    void readingAnAttributeLeavesTheDataBesideItInItsPooledBuffer() {
        Bytes data = PooledBuffer.wrap(ByteBuffer.allocateDirect(64 << 10), null, () -> {});
        List<ObjectOp> ops = List.of(
                new ObjectOp(OsdOpCode.WRITE, new ObjectOpArgs.Extent(0, data.size(), 0, 0), data),
                new ObjectOp(OsdOpCode.SETXATTR, new ObjectOpArgs.Xattr(1, 1, 0, 0), Bytes.of("kv")));
        OsdOp sent = new OsdOp(
                1,
                new ShardPgId(new PgId(1, 0), 0),
                1,
                OsdOp.FLAG_WRITE,
                ReqId.NONE,
                0,
                Instant.EPOCH,
                ObjectId.MIN,
                ops,
                SnapContext.EMPTY,
                0,
                0);

        OsdOp received = OsdOp.TYPE.decoder().apply(new Payload.PayloadDecoder(OsdOp.TYPE.encode(sent)));

        assertThat(received.ops().get(1).input()).isEqualTo(Bytes.of("kv"));
        assertThat(PooledBuffer.directView(received.ops().get(0).input())).isNotNull();
    }
}
