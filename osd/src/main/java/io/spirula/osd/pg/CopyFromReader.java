package io.spirula.osd.pg;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.ObjectLocator;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.Message;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.msgr.Connection;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.osd.op.CopySourceReader;
import io.spirula.osd.pgcore.OsdServices;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the source objects of copy-from operations. Each read goes to the object's primary, over the cluster network or
 * to a local PG, and is resent with every new OSD map until it is answered. Ceph: the OSD's Objecter.
 */
public final class CopyFromReader implements CopySourceReader {
    /** The timeout of a copy-from read, whose source may be unavailable or blocked by the copy itself. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private record PendingRead(Source source, List<ObjectOp> ops, SourceReadCallback done, Reactor.Timer deadline) {}

    private final OsdServices osd;
    private final PgRegistry pgs;
    private final TreeMap<Long, PendingRead> unanswered = new TreeMap<>();
    private long lastTid;

    public CopyFromReader(OsdServices osd, PgRegistry pgs) {
        this.osd = osd;
        this.pgs = pgs;
    }

    @Override
    public @Nullable ObjectId find(ObjectLocator place, Bytes name) {
        PgPool pool = osd.map().pool(place.pool());
        if (pool == null) {
            return null;
        }
        int hash = place.hash() >= 0
                ? (int) place.hash()
                : pool.hashKey(place.key().isEmpty() ? name : place.key(), place.namespace());
        return ObjectId.head(place.pool(), place.namespace(), place.key(), name, hash);
    }

    @Override
    public void read(Source source, List<ObjectOp> ops, SourceReadCallback done) {
        long tid = ++lastTid;
        Reactor.Timer deadline = osd.reactor().schedule(TIMEOUT, () -> finish(tid, -Errno.ETIMEDOUT, 0, Bytes.EMPTY));
        PendingRead read = new PendingRead(source, ops, done, deadline);
        unanswered.put(tid, read);
        send(tid, read);
    }

    private void send(long tid, PendingRead read) {
        OsdMap now = osd.map();
        ObjectId object = read.source.object();
        PgPool pool = now.pool(object.pool());
        if (pool == null) {
            finish(tid, -Errno.ENOENT, 0, Bytes.EMPTY);
            return;
        }
        PgId pg = new PgId(object.pool(), pool.pgOf(object.hash()));
        int primary = now.pgToUpActing(pg).actingPrimary();
        OsdOp request = new OsdOp(
                tid,
                now.primaryShard(pg),
                now.epoch(),
                OsdOp.FLAG_READ | OsdOp.FLAG_ACK | (read.source.isClone() ? OsdOp.FLAG_MAP_SNAP_CLONE : 0),
                ReqId.NONE,
                0,
                Instant.EPOCH,
                object,
                read.ops,
                SnapContext.EMPTY,
                0,
                0);
        if (primary == osd.whoami()) {
            pgs.handle(new LoopbackConnection(now.osd(osd.whoami()).cluster()), request);
        } else if (primary >= 0) {
            osd.sendToOsd(primary, request);
        }
    }

    /** Resends all unanswered reads after a new OSD map, because their primaries may have changed or dropped them. */
    public void mapChanged() {
        new TreeMap<>(unanswered).forEach(this::send);
    }

    /** Completes the copy-from read that a primary's reply belongs to. */
    public void answered(OsdOpReply reply) {
        Bytes output =
                reply.ops().isEmpty() ? Bytes.EMPTY : reply.ops().getLast().output();
        finish(reply.tid(), reply.result(), reply.userVersion(), output);
    }

    private void finish(long tid, int result, long userVersion, Bytes output) {
        PendingRead read = unanswered.remove(tid);
        if (read != null) {
            read.deadline.cancel();
            read.done.read(result, userVersion, output);
        }
    }

    /** An in-process connection for the reads that this OSD sends to its own PGs. */
    private final class LoopbackConnection implements Connection {
        private final EntityAddrs address;
        private @Nullable Object attachment;

        LoopbackConnection(EntityAddrs address) {
            this.address = address;
        }

        @Override
        public void send(Message message) {
            if (message instanceof OsdOpReply reply) {
                osd.reactor().execute(() -> answered(reply));
            }
        }

        @Override
        public EntityType peerType() {
            return EntityType.OSD;
        }

        @Override
        public EntityId peerId() {
            return new EntityId(EntityType.OSD, osd.whoami());
        }

        @Override
        public EntityAddrs peerAddrs() {
            return address;
        }

        @Override
        public EntityAddr socketAddr() {
            return address.front();
        }

        @Override
        public @Nullable AuthenticatedPeer authenticated() {
            return null;
        }

        @Override
        public long peerFeatures() {
            return 0;
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public boolean isClosed() {
            return false;
        }

        @Override
        public void close() {}

        @Override
        public void sendKeepalive() {}

        @Override
        public long lastKeepaliveAckNanos() {
            return osd.clock().nanoTime();
        }

        @Override
        public @Nullable Object attachment() {
            return attachment;
        }

        @Override
        public void attach(@Nullable Object state) {
            attachment = state;
        }
    }
}
