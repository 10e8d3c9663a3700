package io.spirula.librados.objecter;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An operation on an object or a placement group, from its submission to its end. Its contents are fixed; the
 * {@link Objecter} changes its progress on its reactor.
 */
public final class Operation {
    /** Gets the result of an operation. It ends with exactly one call, on the reactor. */
    public interface Listener {
        /** Called each time right before the operation is sent. A listener that refuses must cancel the operation. */
        default boolean maySendTo(int osd) {
            return true;
        }

        /** Called with an OSD's reply. Its result may be an error. */
        void answered(OsdOpReply reply);

        /** Called if the operation ends without an OSD's reply, for example on a timeout or a missing pool. */
        void failed(int errno, String reason);

        static Listener of(Consumer<OsdOpReply> answered, BiConsumer<Integer, String> failed) {
            return new Listener() {
                @Override
                public void answered(OsdOpReply reply) {
                    answered.accept(reply);
                }

                @Override
                public void failed(int errno, String reason) {
                    failed.accept(errno, reason);
                }
            };
        }
    }

    final OperationTarget originalTarget;
    final List<ObjectOp> ops;
    SnapContext snapContext;
    final long snap;
    final Instant mtime;
    final Duration timeout;
    final Listener listener;

    int flags;
    /** The target to which an OSD has redirected the operation; otherwise the original target. */
    OperationTarget currentTarget;

    long tid;
    long deadlineNanos;
    long sentNanos;
    int attempts;
    boolean paused;
    boolean blocked;
    /** The last OSD map epoch that was checked for the pool's {@code last_force_op_resend}. */
    int resendsSeen;
    /**
     * An OSD map epoch that is recent enough to decide whether the operation's pool exists: if a map of at least this
     * epoch lacks the pool, the operation fails. 0 while unknown. Ceph: map_dne_bound.
     */
    int poolMissingFrom;

    boolean askedForNewestMap;

    @Nullable
    PgMappingAtEpoch target;

    /**
     * The error with which this operation must fail, because the newest OSD map forbids requests to its pool; otherwise
     * null.
     */
    @Nullable
    PoolAccessError refusal;

    ObjectId object = ObjectId.MIN;

    @Nullable
    OsdSession session;

    /**
     * Creates an operation for {@link Objecter#submit}.
     *
     * @param flags {@code OsdOp.FLAG_*}: at least READ or WRITE
     * @param timeout the time until {@link Listener#failed} is called with ETIMEDOUT
     */
    public Operation(
            OperationTarget originalTarget,
            List<ObjectOp> ops,
            int flags,
            SnapContext snapContext,
            long snap,
            Instant mtime,
            Duration timeout,
            Listener listener) {
        this.originalTarget = originalTarget;
        this.currentTarget = originalTarget;
        this.ops = ops;
        this.flags = flags;
        this.snapContext = snapContext;
        this.snap = snap;
        this.mtime = mtime;
        this.timeout = timeout;
        this.listener = listener;
    }

    boolean isRead() {
        return (flags & OsdOp.FLAG_READ) != 0;
    }

    boolean isWrite() {
        return (flags & OsdOp.FLAG_WRITE) != 0;
    }

    boolean waitsWhereFull() {
        return isWrite() && (flags & (OsdOp.FLAG_FULL_TRY | OsdOp.FLAG_FULL_FORCE)) == 0;
    }

    /**
     * Removes the snapshots that an OSD map deletes from this operation's snap context. Otherwise OSDs that have
     * already trimmed them would create clones for them again. Ceph: _prune_snapc.
     */
    void forgetRemovedSnaps(OsdMap map) {
        IntervalSet removed = map.newRemovedSnaps().get(currentTarget.pool());
        if (removed != null) {
            snapContext = snapContext.without(removed);
        }
    }

    /** The effect of a new OSD map on an operation: none, the operation must be resent, or its pool is missing. */
    enum MapChangeEffect {
        NONE,
        RESEND,
        NO_POOL
    }

    /**
     * Computes the operation's PG and primary OSD under an OSD map, and returns whether the operation must be resent or
     * its pool is missing. Ceph: _calc_target.
     */
    MapChangeEffect calcTarget(@Nullable PgMappingCache now, boolean skippedMaps) {
        PgPool base = now == null ? null : now.pool(currentTarget.pool());
        refusal = now == null ? null : now.refusal(currentTarget.pool());
        if (now == null || base == null || refusal != null) {
            target = null;
            return refusal == null ? MapChangeEffect.NO_POOL : MapChangeEffect.RESEND;
        }
        boolean forced = skippedMaps || base.lastForceOpResend() > resendsSeen;
        resendsSeen = now.epoch();
        long poolId = now.overlay(this, base);
        refusal = poolId == currentTarget.pool() ? null : now.refusal(poolId);
        if (refusal != null) {
            target = null;
            return MapChangeEffect.RESEND;
        }
        PgPool pool = poolId == currentTarget.pool() ? base : Objects.requireNonNull(now.pool(poolId));
        if (object.pool() != poolId || target == null) {
            object = PgMappingCache.object(currentTarget, poolId, pool);
        }
        PgMappingAtEpoch next = now.target(poolId, pool, object.hash());
        boolean wasPaused = paused;
        paused = now.pauses(this, base);
        boolean changed = !next.equals(target);
        target = next;
        return changed || forced || wasPaused && !paused ? MapChangeEffect.RESEND : MapChangeEffect.NONE;
    }

    /** Describes what the operation waits for, for the error at its timeout. */
    String waitingFor() {
        String what = originalTarget + ": ";
        if (target == null) {
            return what + "the pool is not in the OSD map yet";
        }
        PgId pg = target.shard().pg();
        if (paused) {
            return what + "paused, because the cluster or the pool is full or has the pause flag";
        }
        if (target.primary() == PgMappingAtEpoch.NO_PRIMARY) {
            return what + "placement group " + pg + " has no primary OSD";
        }
        int osd = session == null ? target.primary() : session.osd;
        if (blocked) {
            return what + "osd." + osd + " sent a backoff for placement group " + pg
                    + ", which lacks OSDs or is recovering (see 'ceph health detail')";
        }
        return what + "no answer from osd." + osd + " (placement group " + pg + ", sent " + attempts
                + (attempts == 1 ? " time)" : " times)");
    }
}
