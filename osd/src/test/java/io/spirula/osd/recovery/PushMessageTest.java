package io.spirula.osd.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.message.Payload;
import io.spirula.common.message.pg.OsdPgPush;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PushOp;
import io.spirula.common.pg.RecoveryInfo;
import io.spirula.common.pg.RecoveryProgress;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The way of pushed data through a message. */
class PushMessageTest {
    private static final int LARGE = 64 << 10;

    private static Bytes lent(int length, int value) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(length);
        for (int i = 0; i < length; i++) {
            buffer.put(i, (byte) (value + i % 251));
        }
        return PooledBuffer.wrap(buffer, null, () -> {});
    }

    private static PushOp push(Bytes data) {
        ObjectId object = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object"), 0);
        IntervalSet all = IntervalSet.of(0, data.size());
        RecoveryInfo info = new RecoveryInfo(
                object, new EVersion(1, 1), data.size(), ObjectInfo.of(object), SnapSet.EMPTY, all, Map.of(), false);
        return PushBuilder.withoutOmap(info, data, Map.of(), RecoveryProgress.START, RecoveryProgress.START);
    }

    private static Payload encode(Bytes... data) {
        List<PushOp> pushes = Stream.of(data).map(PushMessageTest::push).toList();
        ShardPgId pg = ShardPgId.replica(new PgId(1, 0));
        return OsdPgPush.TYPE.encode(new OsdPgPush(pg, 1, pushes, 0, new PgShard(0, -1), 1, false, 3));
    }

    private static List<Bytes> decode(Payload p, Bytes data) {
        Payload arrived =
                new Payload(p.type(), p.version(), p.compatVersion(), p.priority(), 0, 0, p.front(), p.middle(), data);
        return ((OsdPgPush) DaemonMessages.REGISTRY.decode(arrived))
                .pushes().stream().map(PushOp::data).toList();
    }

    @Test
    void largeDataStaysInLentBuffersOnBothSides() {
        Bytes twoExtents = ScatteredBytes.join(List.of(lent(LARGE, 2), lent(LARGE, 3)));
        Payload sent = encode(lent(LARGE, 1), Bytes.of("small"), twoExtents);
        assertThat(sent.front().size()).isLessThan(4096);

        ByteBuffer socket = ByteBuffer.allocateDirect(3 * LARGE);
        ScatteredBytes.visit(sent.data(), (view, from, length) -> {
            assertThat(view.isDirect()).isTrue();
            socket.put(view.slice(from, length));
        });
        List<Bytes> arrived = decode(sent, PooledBuffer.wrap(socket.flip(), null, () -> {}));
        assertThat(PooledBuffer.view(arrived.getFirst()).isDirect()).isTrue();
        assertThat(PooledBuffer.view(arrived.getLast()).isDirect()).isTrue();
        assertThat(arrived).containsExactly(lent(LARGE, 1), Bytes.of("small"), twoExtents);
    }

    @Test
    void aDataSegmentThatIsTooShortIsRefused() {
        Payload sent = encode(Bytes.zeros(LARGE));
        assertThatThrownBy(() -> decode(sent, Bytes.zeros(LARGE - 1))).isInstanceOf(MalformedInput.class);
    }
}
