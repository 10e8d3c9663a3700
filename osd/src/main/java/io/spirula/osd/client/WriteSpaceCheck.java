package io.spirula.osd.client;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.FreeSpaceLedger;
import io.spirula.osd.pgcore.FreeSpaceLedger.FillLimit;
import io.spirula.osd.pgcore.FreeSpaceLedger.SpaceAvailability;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.pgcore.SpaceRequirement;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a placement group has space for a write. While its pool or one of its OSDs is full, the PG accepts
 * only what clients need in order to delete:
 *
 * <ul>
 *   <li>writes that store nothing, such as removals;
 *   <li>writes with FULL_TRY or FULL_FORCE that add no bytes or objects to the statistics. They may add omap entries
 *       and attributes, fill holes and make clones. What they store beyond what they free draws on a small allowance;
 *   <li>the writes of metadata servers, which refuse to create files themselves.
 * </ul>
 */
final class WriteSpaceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(WriteSpaceCheck.class);

    private static final long ALLOWANCE_BYTES = 4 << 20;
    private static final long RENEWAL_NANOS = Duration.ofHours(1).toNanos();

    private static final Duration RETRY = Duration.ofSeconds(1);

    /** The object to which librbd moves an image before it removes it. It may not exist yet. */
    private static final Bytes RBD_TRASH = Bytes.of("rbd_trash");

    /** The net bytes that an executed write needs: the space that it allocates minus the space that it frees. */
    record NetSpaceUsage(OpExecution of, long bytes) {}

    /**
     * Identifies a stream of writes that must stay in order: those of one connection, either with or without
     * FULL_FORCE.
     */
    private record ClientWriteStream(Connection connection, boolean forces) {
        static ClientWriteStream of(ClientOp op) {
            return new ClientWriteStream(op.connection(), op.message().hasFlag(OsdOp.FLAG_FULL_FORCE));
        }
    }

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final OsdServicesForClientOps osd;
    private final FreeSpaceLedger ledger;
    private final Set<ClientWriteStream> dropped = new LinkedHashSet<>();
    private SpaceRequirement inFlight = SpaceRequirement.NONE;
    private long usedBytes;
    private long firstUseNanos;

    WriteSpaceCheck(PgMembership pg, PgStorage storage, PgTasks tasks, OsdServicesForClientOps osd) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.osd = osd;
        ledger = osd.space();
    }

    /**
     * Handles an interval change: releases the space reserved for in-flight writes, and makes clients resend dropped
     * writes, because the new acting set may have space.
     */
    void reset() {
        ledger.end(inFlight);
        inFlight = SpaceRequirement.NONE;
        dropped.forEach(sender -> osd.disconnect(sender.connection));
        dropped.clear();
    }

    /** Returns whether a request would overtake a write of the same client that was dropped for lack of space. */
    boolean followsDropped(ClientOp op) {
        OsdOp m = op.message();
        return !dropped.isEmpty()
                && (op.traits().writes() || m.hasFlag(OsdOp.FLAG_RWORDERED))
                && !m.hasFlag(OsdOp.FLAG_FULL_TRY)
                && dropped.contains(ClientWriteStream.of(op));
    }

    /**
     * Decides whether there is space to submit a write. After {@link SpaceAvailability#NOW}, the caller must submit it
     * and call {@link #begin}.
     *
     * @param again runs after {@link SpaceAvailability#LATER}, when the write should be checked again
     */
    SpaceAvailability check(ClientOp op, OpExecution execution, SpaceRequirement need, Runnable again) {
        boolean isPoolFull = poolHas(PoolFlag.FULL);
        boolean isForced = op.message().hasFlag(OsdOp.FLAG_FULL_FORCE);
        boolean isOfMds = isForced && isMds(op);
        boolean isStopped = isStoppedByPool(op);
        FillLimit limit = isOfMds ? FillLimit.RESERVE : FillLimit.FAILSAFE;
        SpaceAvailability verdict =
                isStopped ? SpaceAvailability.NONE : ledger.admit(pg.members().others(), need, limit);
        if (verdict == SpaceAvailability.NOW && !isPoolFull) {
            usedBytes = 0;
        }
        boolean isTried = op.message().hasFlag(OsdOp.FLAG_FULL_TRY);
        boolean mayDelete =
                isOfMds || !addsToStatistics(execution) && (isTried || isForced || storesNothing(execution));
        if (verdict == SpaceAvailability.NONE && mayDelete) {
            if (!isMeasured(op, execution, again)) {
                return SpaceAvailability.LATER;
            }
            verdict = checkDeletion(execution, need, op.growth == null ? need.bytes() : op.growth.bytes, isOfMds);
        }
        if (verdict == SpaceAvailability.LATER) {
            ledger.await(need, again);
        } else if (verdict == SpaceAvailability.NONE && !isTried && !isStopped) {
            drop(op, need, limit);
        }
        return verdict;
    }

    /**
     * Returns whether the pool's FULL flag blocks a write. FULL_FORCE overrides the flag only for an MDS or a client
     * with all caps.
     */
    private boolean isStoppedByPool(ClientOp op) {
        return poolHas(PoolFlag.FULL)
                && !(op.message().hasFlag(OsdOp.FLAG_FULL_FORCE)
                        && (isMds(op) || osd.capsOf(op.connection()).allowsAll()));
    }

    /**
     * Reserves space for an in-flight write. Returns the callback that releases the reservation, which must run after
     * the commit.
     */
    Runnable begin(SpaceRequirement need) {
        inFlight = inFlight.plus(need);
        ledger.begin(need);
        return () -> {
            SpaceRequirement before = inFlight;
            inFlight = before.minus(need);
            ledger.end(before.minus(inFlight));
        };
    }

    private static boolean storesNothing(OpExecution execution) {
        return execution.storedBytes() == 0;
    }

    private static boolean addsToStatistics(OpExecution execution) {
        return execution.stats().bytes > 0
                || execution.stats().objects > 0
                        && !execution.context().id().name().equals(RBD_TRASH);
    }

    /**
     * Computes the net space that a write needs, unless it is cached in the op. Returns false if this needs a disk
     * read; {@code again} runs after it.
     */
    private boolean isMeasured(ClientOp op, OpExecution execution, Runnable again) {
        boolean[] waits = {false};
        if (op.growth == null || op.growth.of != execution) {
            op.growth = null;
            long created = execution.stats().objects > 0 ? WriteSpaceEstimator.OVERHEAD_BYTES : 0;
            storage.store().lookUp(() -> FreedSpaceEstimator.of(pg, storage, execution), freed -> {
                op.growth = new NetSpaceUsage(execution, created + execution.storedBytes() - freed);
                if (waits[0]) {
                    again.run();
                }
            });
        }
        waits[0] = op.growth == null;
        return !waits[0];
    }

    /**
     * Decides whether a full PG accepts a write that may be part of a deletion. Each PG has a small allowance of bytes
     * that such writes may add; an accepted write's net {@code growth} is deducted from it.
     */
    private SpaceAvailability checkDeletion(
            OpExecution execution, SpaceRequirement need, long growth, boolean isOfMds) {
        long now = osd.clock().nanoTime();
        if (usedBytes == 0 || now - firstUseNanos > RENEWAL_NANOS) {
            usedBytes = 0;
            firstUseNanos = now;
        }
        if (!isOfMds && growth > 0 && usedBytes + growth > ALLOWANCE_BYTES) {
            return SpaceAvailability.NONE;
        }
        FillLimit limit = growth > 0 && !isOfMds ? FillLimit.HALF_OF_THE_REST : FillLimit.RESERVE;
        SpaceAvailability verdict = storesNothing(execution) && growth <= 0
                ? SpaceAvailability.NOW
                : ledger.admit(pg.members().others(), need, limit);
        boolean overdraws = verdict == SpaceAvailability.NONE;
        if (overdraws) {
            verdict = ledger.admitToReserve(need.bytes(), growth);
        }
        if (verdict == SpaceAvailability.NOW) {
            usedBytes = isOfMds ? usedBytes : Math.max(0, usedBytes + growth);
            ledger.overdraw(overdraws || growth < 0 ? growth : 0);
        }
        return verdict;
    }

    private void drop(ClientOp op, SpaceRequirement need, FillLimit limit) {
        if (dropped.add(ClientWriteStream.of(op))) {
            String line = pg + ": a write of " + need.bytes() + " bytes waits until all OSDs have space";
            osd.logLimit().log(op.user(), LOG::warn, () -> line);
            resendLater(ClientWriteStream.of(op), need, limit);
        }
    }

    /**
     * Makes a client resend the writes that were dropped for lack of space. If the pool has the FULL flag, sends the
     * client the OSD map, and the client resends when the flag is cleared. Otherwise waits until there is space, and
     * then closes the connection.
     */
    private void resendLater(ClientWriteStream sender, SpaceRequirement need, FillLimit limit) {
        tasks.later(RETRY, () -> {
            if (sender.connection.isClosed() || poolHas(PoolFlag.FULL) && !sender.forces) {
                dropped.remove(sender);
                osd.shareMap(sender.connection);
            } else if (ledger.admit(pg.members().others(), need, limit) != SpaceAvailability.NONE) {
                dropped.remove(sender);
                osd.disconnect(sender.connection);
            } else {
                resendLater(sender, need, limit);
            }
        });
    }

    private static boolean isMds(ClientOp op) {
        AuthenticatedPeer peer = op.connection().authenticated();
        return peer != null && peer.name().type() == EntityType.MDS;
    }

    /**
     * Returns how to answer a write that does not fit: ENOSPC or EDQUOT to fail it, or 0 to drop it until the client
     * resends it. A write with FULL_TRY, or with a FULL_FORCE that is denied, must fail, because clients do not resend
     * those when the pool is no longer full.
     */
    int errno(ClientOp op) {
        OsdOp m = op.message();
        if (!m.hasFlag(OsdOp.FLAG_FULL_TRY) && !(m.hasFlag(OsdOp.FLAG_FULL_FORCE) && isStoppedByPool(op))) {
            return 0;
        }
        return poolHas(PoolFlag.FULL_QUOTA) ? Errno.EDQUOT : Errno.ENOSPC;
    }

    private boolean poolHas(PoolFlag flag) {
        PgPool pool = pg.pool();
        return pool != null && pool.has(flag);
    }
}
