package io.spirula.osd.client;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.RequestCostAccount;
import io.spirula.common.optracker.OpTimeline;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EntityAddr;
import io.spirula.osd.op.OpInfo;
import io.spirula.osd.op.OpLimits;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A client's request and its progress on this OSD. Ceph: OpRequest. */
public final class ClientOp {
    /** The stages of a request. Ceph: OpRequest's flag points. */
    public enum Stage {
        NONE("no flag points reached"),
        QUEUED_FOR_PG("queued for pg"),
        REACHED_PG("reached pg"),
        DELAYED("delayed"),
        STARTED("started"),
        SUB_OP_SENT("waiting for sub ops"),
        COMMIT_SENT("commit sent; apply or cleanup");

        private final String cephName;

        Stage(String cephName) {
            this.cephName = cephName;
        }

        public String cephName() {
            return cephName;
        }
    }

    /**
     * The length assumed for the reply to a read of a whole object or of a longer range. Most objects are not larger.
     */
    private static final long LONG_READ_BYTES = 4L << 20;

    private static final long LONGEST_REPLY_BYTES = 128L << 20;

    /**
     * The cap on the estimated data of one WRITESAME, which keeps the sum of the estimates within an int. A request
     * fails long before it generates this much.
     */
    private static final long MAX_GENERATED_BYTES = 1L << 30;

    private static final int SHOWN_OPS_MAX = 64;
    private static final int SHOWN_NAME_BYTES_MAX = 8192;

    private final Connection connection;
    private final OsdOp message;
    private final OpTimeline timeline;
    private final ReqId reqid;
    private Stage stage = Stage.NONE;

    @Nullable
    OpInfo traits;
    /**
     * Set when the OSD drops the request, because the PG's interval has ended or a backoff covers it. Code that is
     * still executing the request must stop.
     */
    boolean dropped;

    /** The net space that this write was last measured to need. Only measured when the pool or an OSD is full. */
    WriteSpaceCheck.@Nullable NetSpaceUsage growth;

    /**
     * Set once all plugins that the pool has enabled ({@link io.spirula.osd.hook.ObjectHook}) have approved this write,
     * so that a retry does not ask them again.
     */
    boolean allowed;

    private int heldBytes;
    private RequestCostAccount cost = RequestCostAccount.FREE;
    private final EntityAddr socket;

    /**
     * The sequence number with which the PG started this request. It keeps requests in order, however often they are
     * requeued.
     */
    long sequence;

    /**
     * Creates the tracked op for a client message. The estimated memory for the message, its reply and the data that it
     * generates is charged to the connection until {@link #done}.
     */
    public ClientOp(Connection connection, OsdOp message, Clock clock, OpLimits limits) {
        this(
                connection,
                message,
                new OpTimeline(clock),
                connection.hold(replyBytes(message) + generatedBytes(message, limits) + decodedBytes(message)));
    }

    private ClientOp(Connection connection, OsdOp message, OpTimeline timeline, int heldBytes) {
        this.timeline = timeline;
        this.connection = connection;
        this.message = message;
        this.heldBytes = heldBytes;
        socket = connection.socketAddr();
        // The message's reqid is for ops proxied by cache tiers. Ignore it: a client could impersonate another.
        reqid = new ReqId(connection.peerId(), message.tid(), message.clientIncarnation());
    }

    /** Returns the total input data of the request's ops, in bytes. */
    public int inputBytes() {
        int total = 0;
        for (ObjectOp one : message.ops()) {
            total += one.input().size();
        }
        return total;
    }

    /** Returns the estimated length of the reply. */
    public int replyBytes() {
        return replyBytes(message);
    }

    private static int replyBytes(OsdOp message) {
        long bytes = 0;
        for (ObjectOp one : message.ops()) {
            boolean reads = one.op() != null && one.op().reads() && !one.op().modifies();
            if (reads && one.args() instanceof ObjectOpArgs.Extent extent) {
                bytes += extent.length() <= 0 ? LONG_READ_BYTES : Math.min(LONG_READ_BYTES, extent.length());
            }
        }
        return (int) Math.min(LONGEST_REPLY_BYTES, bytes);
    }

    /**
     * Estimates the bytes that a request buffers beyond its payload: the source data of COPY_FROM and the expanded
     * pattern of WRITESAME.
     */
    private static int generatedBytes(OsdOp message, OpLimits limits) {
        long bytes = 0;
        for (ObjectOp one : message.ops()) {
            if (one.args() instanceof ObjectOpArgs.CopyFrom) {
                bytes += LONG_READ_BYTES;
            } else if (one.args() instanceof ObjectOpArgs.WriteSame same) {
                bytes += Math.clamp(same.length(), 0, MAX_GENERATED_BYTES);
            }
        }
        return (int) Math.min(bytes, limits.maxChangedBytes());
    }

    /** Estimates the heap bytes of the decoded request's op vector and snap context. */
    private static int decodedBytes(OsdOp message) {
        return 512 * Math.max(0, message.ops().size() - 1)
                + 32 * message.snaps().snaps().size();
    }

    /**
     * Releases the memory charged for the previous attempt to execute this request, and returns a new cost account for
     * the next attempt.
     */
    RequestCostAccount newCost() {
        releaseCost();
        cost = connection.newRequestCost();
        return cost;
    }

    /** Releases the memory that the last attempt to execute this request charged to the client. */
    void releaseCost() {
        cost.release();
    }

    boolean isBlocklisted(OsdMap map) {
        return map.isBlocklisted(address(), socket);
    }

    /** Returns the time of arrival, by the reactor's clock. */
    public long sinceNanos() {
        return timeline.startNanos();
    }

    public OpTimeline timeline() {
        return timeline;
    }

    public Stage stage() {
        return stage;
    }

    /** Sets the stage and adds {@code event} to the timeline. */
    public void reached(Stage now, String event) {
        stage = now;
        timeline.mark(event);
    }

    /** Drops the request without a reply. The client will resend it. */
    void drop() {
        dropped = true;
        done();
    }

    /**
     * Marks this op as dropped and returns a fresh op for the same message, to be requeued. The memory charge moves to
     * the new op.
     */
    ClientOp requeued() {
        releaseCost();
        int bytes = heldBytes;
        heldBytes = 0;
        dropped = true;
        return new ClientOp(connection, message, timeline, bytes);
    }

    /**
     * Releases the message's memory, because the request is answered or never will be. Further calls have no effect.
     */
    public void done() {
        releaseCost();
        int bytes = heldBytes;
        heldBytes = 0;
        connection.release(bytes);
    }

    /**
     * Returns whether this request came over the closed connection {@code gone}. If so, also releases the request's
     * memory with {@link #done}.
     */
    public boolean isGone(Connection gone) {
        if (connection != gone) {
            return false;
        }
        done();
        return true;
    }

    public Connection connection() {
        return connection;
    }

    public OsdOp message() {
        return message;
    }

    public ReqId reqid() {
        return reqid;
    }

    public EntityAddr address() {
        return connection.peerAddrs().front();
    }

    /** Returns whether the request reads. Returns false if it was refused before it was classified. */
    public boolean reads() {
        return traits != null && traits.reads();
    }

    public boolean writes() {
        return traits != null && traits.writes();
    }

    /** Returns the name of the client's user, or its number if the connection is not authenticated. */
    public String user() {
        AuthenticatedPeer peer = connection.authenticated();
        return peer == null ? reqid.name().toString() : peer.name().toString();
    }

    /** Returns the op's description as {@code dump_ops_in_flight} shows it. */
    public String describe() {
        return "osd_op(" + this + " e" + message.epoch() + ")";
    }

    OpInfo traits() {
        return Objects.requireNonNull(traits, "not classified yet");
    }

    @Override
    public String toString() {
        List<ObjectOp> shown =
                message.ops().subList(0, Math.min(SHOWN_OPS_MAX, message.ops().size()));
        Object object = message.object().nameBytes() > SHOWN_NAME_BYTES_MAX ? "(a long name)" : message.object();
        return reqid + " " + message.pg() + " " + object + " " + shown;
    }
}
