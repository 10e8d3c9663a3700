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
 * A watch or notify that stays registered at an object's primary OSD until it ends. When the primary, the interval or
 * the session changes, its operations are cancelled, not resent, and {@link #send} creates new ones. Ceph: LingerOp.
 */
abstract sealed class LingerOp permits ObjectWatch, ObjectNotify {
    final long cookie;
    final OperationTarget.OfObject object;
    final Objecter objecter;
    private final Duration timeout;

    LingerOp(long cookie, OperationTarget.OfObject object, Duration timeout, Objecter objecter) {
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

    /**
     * Returns the latest operation that registered this watch or notify, answered or not. Its session identifies the
     * OSD that holds the registration.
     */
    abstract Operation registration();

    /** Registers or re-registers this watch or notify at the primary OSD, and cancels its earlier operations. */
    abstract void send();

    /** Handles a watch/notify event from the OSD at which this linger op is registered. */
    abstract void take(WatchNotify message);

    /** Aborts this watch or notify, because the client is being closed. */
    abstract void stop();
}
