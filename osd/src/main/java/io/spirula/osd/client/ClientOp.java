package io.spirula.osd.client;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.RequestCost;
import io.spirula.common.optracker.OpTimeline;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EntityAddr;
import io.spirula.osd.op.OpLimits;
import io.spirula.osd.op.OpTraits;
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

    /** Keeps the sum of the estimates within an int. A vector fails long before it has generated this much. */
    private static final long MAX_GENERATED_BYTES = 1L << 30;

    private static final int SHOWN_OPS_MAX = 64;
    private static final int SHOWN_NAME_BYTES_MAX = 8192;

    private final Connection connection;
    private final OsdOp message;
    private final OpTimeline timeline;
    private final ReqId reqid;
    private Stage stage = Stage.NONE;

    @Nullable
    OpTraits traits;
    /**
     * Set when this OSD gives up the request, because the interval has ended or a backoff covers it. Code that still
     * executes the request must stop.
     */
    boolean dropped;

    /** The last measurement of the write, if space is short. */
    SpaceCheck.@Nullable Growth growth;

    /** Set when the pool's hooks have allowed the request. */
    boolean allowed;

    private int heldBytes;
    private RequestCost cost = RequestCost.FREE;
    private final EntityAddr socket;

    /** The position in the order in which the group began its requests, however often this one has to wait. */
    long place;

    /**
     * Creates the record of a request that is being dispatched. The message, its reply and the data that it generates
     * count as held in memory until {@link #done}.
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
        // The id in the message is for requests that cache tiers pass on. A client could act as another one with it.
        reqid = new ReqId(connection.peerId(), message.tid(), message.clientIncarnation());
    }

    /** Returns the length of the request's data. */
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

    /** Returns the data that a request is expected to buffer without carrying it. */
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

    /** Returns about the memory that a request with many operations, or with snapshots, takes when it is decoded. */
    private static int decodedBytes(OsdOp message) {
        return 512 * Math.max(0, message.ops().size() - 1)
                + 32 * message.snaps().snaps().size();
    }

    /** Returns the account for a new execution of the request. */
    RequestCost newCost() {
        releaseCost();
        cost = connection.newRequestCost();
        return cost;
    }

    /** Releases the memory of the last execution. */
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

    /** Gives up the request without a reply. The client sends it again. */
    void drop() {
        dropped = true;
        done();
    }

    /** Drops this request and returns a copy of it, which starts from the beginning. */
    ClientOp again() {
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

    /** Returns whether the request came over {@code gone}, a closed connection. Calls {@link #done} if so. */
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

    /** Returns the description for lists of operations. */
    public String describe() {
        return "osd_op(" + this + " e" + message.epoch() + ")";
    }

    OpTraits traits() {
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
