package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Message;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.message.pg.OsdPgTrim;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectChangeCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests messages that arrive before the OSD has their sender's map, or their PG. */
class WaitingForMapTest {
    private final ThreeOsdCluster cluster = new ThreeOsdCluster();
    private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
    private final ShardPgId pg = ShardPgId.replica(new PgId(cluster.map.pools().firstKey(), 0));

    /** A watcher that does not know of a new interval takes the reply to its ping for the end of its watch. */
    @Test
    void theClientGetsTheMapsThatTheOsdHasTakenBeyondTheOneItWaitedFor() {
        createPg();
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

    private static ThreeOsdCluster.Client sender(EntityType type, int number) {
        ThreeOsdCluster.Client sender = new ThreeOsdCluster.Client();
        sender.id = new EntityId(type, number);
        return sender;
    }

    private void ask(ThreeOsdCluster.Client from, int epoch, OsdOpCode code, Bytes data) {
        ObjectId object = ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object"), 0);
        cluster.ask(from, epoch, pg, object, 1, 0, ThreeOsdCluster.op(code, data));
    }

    private void stat(ThreeOsdCluster.Client from, int epoch, int times) {
        for (int i = 0; i < times && !from.closed; i++) {
            ask(from, epoch, OsdOpCode.STAT, Bytes.EMPTY);
        }
    }

    private void trim(ThreeOsdCluster.Client from, int epoch, int times) {
        for (int i = 0; i < times && !from.closed; i++) {
            send(from, new OsdPgTrim(epoch, pg, EVersion.ZERO));
        }
    }

    private void send(ThreeOsdCluster.Client from, Message message) {
        replica().dispatch((int) from.id.number(), from, message);
    }

    private int replicaNumber() {
        return cluster.map.pgToUpActing(pg.pg()).acting().getLast();
    }

    private PgRegistry replica() {
        return cluster.hosts.get(replicaNumber()).pgs;
    }

    private void createPg() {
        cluster.primary(pg)
                .pgs
                .create(new OsdPgCreate2(2, Map.of(pg, new OsdPgCreate2.CreationStamp(2, Instant.EPOCH)), Map.of()));
        cluster.settle();
    }

    /** Starts a write, and returns the sub-op that the last replica has not got, with the next epoch. */
    private OsdRepOp withheldWrite(int bytes) {
        createPg();
        List<OsdRepOp> sent = new ArrayList<>();
        cluster.arrives = m -> !(m instanceof OsdRepOp write && sent.add(write));
        ask(client, 2, OsdOpCode.WRITEFULL, Bytes.wrap(new byte[bytes]));
        cluster.settle();
        cluster.arrives = m -> true;
        int other = cluster.map.pgToUpActing(pg.pg()).acting().get(1);
        cluster.hosts.get(other).pgs.dispatch(sent.getFirst().from().osd(), null, sent.getFirst());
        cluster.settle();
        return copy(sent.getLast(), sent.getLast().logEntries());
    }

    private static OsdRepOp copy(OsdRepOp m, Bytes logEntries) {
        return copy(m, logEntries, m.transaction());
    }

    private static OsdRepOp copy(OsdRepOp m, Bytes logEntries, Bytes data) {
        return new OsdRepOp(
                m.tid(),
                3,
                m.minEpoch(),
                m.reqId(),
                m.pg(),
                m.object(),
                m.acksWanted(),
                m.version(),
                logEntries,
                m.pgStats(),
                m.trimTo(),
                m.newTemp(),
                m.discardTemp(),
                m.from(),
                m.hitSetHistory(),
                m.minLastCompleteOndisk(),
                data);
    }

    private static Bytes flipped(Bytes bytes, int index) {
        byte[] copy = bytes.toArray();
        copy[index] ^= 1;
        return Bytes.wrap(copy);
    }

    /** Returns the records of a write with other changes, and the right checksum. */
    private static OsdRepOp withChanges(OsdRepOp write, Function<ObjectId, ObjectChange> change) {
        List<Bytes> records = new Decoder(write.logEntries()).list(Decoder::bytes);
        ObjectId object = EncodedLogEntry.decode(records.getLast()).entry().object();
        Encoder out = new Encoder().list(records, (record, o) -> o.bytes(record));
        Bytes data = ObjectChangeCodec.encode(List.of(change.apply(object)), object, out);
        return copy(write, out.u32(data.crc32c(out.crc32c(0, out.size()))).toBytes(), data);
    }

    private void assertRefused(OsdRepOp write) {
        PgLog log = Objects.requireNonNull(replica().byId().get(pg)).log();
        EVersion head = log.head();
        ThreeOsdCluster.Client primary = sender(EntityType.OSD, write.from().osd());
        assertThatThrownBy(() -> send(primary, write)).isInstanceOf(MalformedInput.class);
        assertThat(primary.closed).isTrue();
        assertThat(log.head()).isEqualTo(head);
    }

    @Test
    void aDamagedOrImpossibleWriteIsRefusedWithoutAnEffect() {
        OsdRepOp write = withheldWrite(10);
        cluster.next(cluster.map.toBuilder());

        for (int i = 0; i < write.logEntries().size(); i++) {
            assertRefused(copy(write, flipped(write.logEntries(), i)));
        }
        assertRefused(copy(write, write.logEntries(), flipped(write.transaction(), 3)));
        assertRefused(withChanges(write, object -> new ObjectChange.Write(object, 4L << 30, Bytes.of("x"))));
        assertRefused(withChanges(write, object -> new ObjectChange.Zero(object, 1, Long.MAX_VALUE)));
        assertRefused(withChanges(write, object -> new ObjectChange.Truncate(object, -1)));
        assertRefused(withChanges(write, object -> new ObjectChange.Xor(object, 0, Bytes.of("x"))));
        assertRefused(withChanges(write, object -> new ObjectChange.Clone(object, ObjectId.MIN)));
        cluster.settle();
        assertThat(client.answers).isEmpty();

        send(sender(EntityType.OSD, write.from().osd()), write);
        cluster.settle();
        assertThat(client.answers).hasSize(1);
        assertRefused(write); // The log has this version now.
    }

    @Test
    void aPeerThatFillsTheQueueLosesItsSessionAndTheWriteOfAnotherIsApplied() {
        OsdRepOp write = withheldWrite(10);
        ThreeOsdCluster.Client primary = sender(EntityType.OSD, write.from().osd());
        ThreeOsdCluster.Client flooder = sender(EntityType.OSD, 9);
        trim(flooder, 1000, 50_000);
        send(primary, write);
        assertThat(client.answers).isEmpty();

        cluster.next(cluster.map.toBuilder());

        assertThat(client.answers).hasSize(1);
        assertThat(flooder.closed).isTrue();
        assertThat(primary.closed).isFalse();
    }

    @Test
    void aPeerWhoseWritesTakeTooMuchMemoryLosesItsSessionAndNoneIsAcknowledged() {
        OsdRepOp write = withheldWrite(600 << 10);
        ThreeOsdCluster.Client primary = sender(EntityType.OSD, write.from().osd());
        send(primary, write);
        assertThat(primary.closed).isFalse();
        send(primary, write);
        assertThat(primary.closed).isTrue();

        cluster.next(cluster.map.toBuilder());

        assertThat(client.answers).isEmpty();
    }

    @Test
    void aMalformedMessageThatHasWaitedEndsOnlyTheSessionOfItsSender() {
        OsdRepOp write = withheldWrite(10);
        ThreeOsdCluster.Client faulty = sender(EntityType.OSD, 9);
        ThreeOsdCluster.Client primary = sender(EntityType.OSD, write.from().osd());
        send(faulty, copy(write, Bytes.of("?")));
        send(primary, write);

        cluster.next(cluster.map.toBuilder());

        assertThat(faulty.closed).isTrue();
        assertThat(primary.closed).isFalse();
        assertThat(client.answers).hasSize(1);
    }

    @Test
    void aWriteThatWaitedBehindAMalformedOneIsNotApplied() {
        OsdRepOp write = withheldWrite(10);
        ThreeOsdCluster.Client primary = sender(EntityType.OSD, write.from().osd());
        send(primary, copy(write, Bytes.of("?")));
        send(primary, write);

        cluster.next(cluster.map.toBuilder());

        assertThat(client.answers).isEmpty();
    }

    @Test
    void aPeersMessageDoesNotWaitForEver() {
        ThreeOsdCluster.Client peer = sender(EntityType.OSD, 9);
        trim(peer, 1000, 1);
        replica().expireWaiting();
        assertThat(peer.closed).isFalse();

        cluster.pass(Duration.ofMinutes(6));
        replica().expireWaiting();
        assertThat(peer.closed).isTrue();
    }

    @Test
    void theClientThatFillsTheQueueIsDisconnectedAndNotTheNextOne() {
        createPg();
        ThreeOsdCluster.Client flooder = sender(EntityType.CLIENT, 4200);
        stat(flooder, 1000, 50_000);
        stat(client, 3, 1);

        cluster.next(cluster.map.toBuilder());

        assertThat(client.answers).hasSize(1);
        assertThat(flooder.closed).isTrue();
        assertThat(flooder.held).isZero();
    }

    @Test
    void aClientWhoseRequestCannotWaitForItsPgIsDisconnected() {
        stat(client, 2, 50_000);
        assertThat(client.closed).isFalse();
        stat(client, 2, 1);
        assertThat(client.closed).isTrue();
    }

    @Test
    void aWriteThatWaitedForTheDiskBehindAMalformedOneIsNotApplied() {
        OsdRepOp write = withheldWrite(10);
        cluster.next(cluster.map.toBuilder());
        ThreeOsdCluster.Client primary = sender(EntityType.OSD, write.from().osd());
        List<Message> sent = new ArrayList<>();
        cluster.watched = sent::add;
        ArrayDeque<Runnable> reads = new ArrayDeque<>();
        cluster.reads = reads::add;
        cluster.isCold = () -> true;
        send(primary, write);
        send(primary, copy(write, Bytes.of("?")));
        send(primary, write);
        assertThat(primary.closed).isFalse();

        cluster.isCold = () -> false;
        while (!reads.isEmpty()) {
            reads.remove().run();
            cluster.settle();
        }

        assertThat(primary.closed).isTrue();
        assertThat(sent).filteredOn(OsdRepOpReply.class::isInstance).hasSize(1);
        assertThat(cluster.clusterLog)
                .anyMatch(line ->
                        line.contains("refuses a write of osd." + write.from().osd()));
    }

    @Test
    void aPeersReadThatCannotWaitForItsPgFailsAndThePeerKeepsItsSession() {
        ThreeOsdCluster.Client peer = sender(EntityType.OSD, 9);
        stat(client, 2, 50_000);
        stat(peer, 2, 1);
        assertThat(peer.closed).isFalse();
        assertThat(peer.answers)
                .singleElement()
                .isInstanceOfSatisfying(
                        OsdOpReply.class, reply -> assertThat(reply.result()).isEqualTo(-Errno.EAGAIN));
    }
}
