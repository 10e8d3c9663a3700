package io.spirula.librados.objecter;

import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.types.ObjectId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A registration at the primary of an object that is repeated at the next primary until it ends. Its operations are not
 * resent as they are: when the primary, the interval or the session changes, they are cancelled, and {@link #send}
 * creates new ones. Ceph: LingerOp.
 */
abstract sealed class Linger permits ObjectWatch, ObjectNotify {
    final long cookie;
    final OperationTarget.OfObject object;
    final Objecter objecter;
    private final Duration timeout;

    Linger(long cookie, OperationTarget.OfObject object, Duration timeout, Objecter objecter) {
        this.cookie = cookie;
        this.object = object;
        this.timeout = timeout;
        this.objecter = objecter;
    }

    public long cookie() {
        return cookie;
    }

    Operation operation(ObjectOp op, int flags, Operation.Listener done) {
        Instant mtime =
                (flags & OsdOp.FLAG_WRITE) != 0 ? objecter.reactor.clock().now() : Instant.EPOCH;
        return new Operation(object, List.of(op), flags, SnapContext.EMPTY, ObjectId.HEAD, mtime, timeout, done);
    }

    /** Returns the newest registration, answered or not, which tells where the linger is registered. */
    abstract Operation registration();

    /** Registers, for the first time or again. Earlier operations are cancelled. */
    abstract void send();

    /** Handles a message from the OSD at which it is registered. */
    abstract void take(WatchNotify message);

    /** Ends everything, because the client is closed. */
    abstract void stop();
}
