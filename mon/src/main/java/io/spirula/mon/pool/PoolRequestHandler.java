package io.spirula.mon.pool;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.clusterstats.PgMapDigest;
import io.spirula.common.clusterstats.PoolSpaceUsage;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.mon.GetPoolStats;
import io.spirula.common.message.mon.GetPoolStatsReply;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.PoolOpReply;
import io.spirula.common.message.mon.RemoveSnaps;
import io.spirula.common.message.mon.Statfs;
import io.spirula.common.message.mon.StatfsReply;
import io.spirula.common.mgrlink.MgrModuleIdentity;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.stats.PoolStats;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IntervalSet;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.store.KeyValueStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles clients' requests about pools that are not commands: space, statistics and snapshots. Ceph: MStatfs,
 * MGetPoolStats, MPoolOp.
 */
public final class PoolRequestHandler {
    /**
     * The number of ranges at which a pool's {@code removed_snaps_queue} counts as full. From then on, clients without
     * the mon cap {@code osd w} may remove only a few more snapshots.
     */
    private static final int REMOVED_RANGES_MAX = 10_000;

    /**
     * The number of snapshots that each client may still remove while a pool's {@code removed_snaps_queue} is full.
     * This keeps one client that fills the queue from blocking all others.
     */
    private static final int REMOVALS_GUARANTEED = 200;

    /**
     * Identifies one quota for snapshot removals in a full {@code removed_snaps_queue}: that of a client in a pool. The
     * manager's rbd module acts for many tenants, so it has one quota per namespace; for other clients,
     * {@code namespace} is empty.
     */
    private record SnapRemovalQuotaKey(EntityName key, long pool, String namespace) {}

    private final Map<SnapRemovalQuotaKey, IntervalSet> beyondLimit = new LinkedHashMap<>();
    private final OsdmapService osdmap;
    private final MdsmapService mdsmap;
    private final PaxosProposalQueue proposals;
    private final ManagerReportCache reports;
    private final PoolSnaps snaps;
    private final SelfManagedSnapAuthorizer owners;
    private final BiConsumer<CommandInvocation, Consumer<CommandHandlerResult>> commands;
    private final BiConsumer<CommandInvocation.Caller, String> denied;

    /**
     * Creates the handler of the clients' pool requests.
     *
     * @param commands runs a command for a client whose capabilities have been checked
     * @param denied records a denied request in the audit log
     */
    public PoolRequestHandler(
            OsdmapService osdmap,
            MdsmapService mdsmap,
            AuthService auth,
            PaxosProposalQueue proposals,
            ManagerReportCache reports,
            KeyValueStore store,
            Clock clock,
            BiConsumer<CommandInvocation, Consumer<CommandHandlerResult>> commands,
            BiConsumer<CommandInvocation.Caller, String> denied) {
        this.osdmap = osdmap;
        this.mdsmap = mdsmap;
        this.proposals = proposals;
        this.reports = reports;
        snaps = new PoolSnaps(osdmap, clock);
        owners = new SelfManagedSnapAuthorizer(osdmap, auth, proposals, store);
        this.commands = commands;
        this.denied = denied;
    }

    public void statfs(MonSession session, Statfs m) {
        PgMapDigest digest = reports.digest();
        StoreStatfs space = digest.space(osdmap.map());
        ObjectStats total =
                m.dataPool().isPresent() ? digest.pool(m.dataPool().getAsLong()).stats() : digest.total();
        long id = m.dataPool().orElse(-1);
        PgPool pool = osdmap.map().pool(id);
        // A file system with one data pool shows the space of that pool, without its redundancy.
        PoolSpaceUsage own = pool == null ? null : PoolSpaceUsage.of(osdmap.map(), digest, id);
        long available = own == null ? space.available() : own.available();
        long used = own == null ? space.total() - available : own.storedData();
        session.send(new StatfsReply(
                m.tid(),
                osdmap.map().fsid(),
                digest.version(),
                (used + available) / 1024,
                used / 1024,
                available / 1024,
                total.get(ObjectStats.Counter.OBJECTS)));
    }

    public void poolStats(MonSession session, GetPoolStats m) {
        PgMapDigest digest = reports.digest();
        Map<String, PoolStats> stats = new TreeMap<>();
        boolean perPool = false;
        for (String name : new TreeSet<>(m.pools())) {
            long id = osdmap.map().poolId(name);
            if (id >= 0) {
                StoreStatfs space = digest.pool(id).space();
                perPool |= space != null;
                StoreStatfs known = space == null ? StoreStatfs.ZERO : space;
                stats.put(name, new PoolStats(digest.pool(id).stats(), 0, 0, 0, 0, known, space == null ? 0 : 1));
            }
        }
        session.send(
                new GetPoolStatsReply(m.tid(), digest.version(), osdmap.map().fsid(), stats, perPool));
    }

    /** Returns whether a session has the mon cap that {@link #removeSnaps} requires. */
    public static boolean mayRemoveSnaps(MonSession session) {
        return session.caps().allows("osd", "osd pool rmsnap", Map.of(), "rw");
    }

    /** Removes the snapshots of a file system from its data pools. Metadata servers choose their ids themselves. */
    public void removeSnaps(MonSession session, RemoveSnaps m) {
        boolean accepted = proposals.whenWriteable(() -> {
            m.snaps().forEach((pool, ids) -> {
                if (mdsmap.pending().usesPool(pool)) {
                    snaps.removeOfFileSystem(pool, ids);
                }
            });
            proposals.whenCommitted(() -> session.send(m));
        });
        if (!accepted) {
            session.finished();
        }
    }

    public void poolOp(MonSession session, PoolOp m) {
        boolean aboutSnaps = m.op() == PoolOp.CREATE_UNMANAGED_SNAP || m.op() == PoolOp.DELETE_UNMANAGED_SNAP;
        boolean permitted = aboutSnaps
                ? !owners.partsOf(session, m).isEmpty()
                : session.caps().allows("osd", "w");
        if (!permitted) {
            reply(session, m, -Errno.EPERM, null);
            return;
        }
        switch (m.op()) {
            case PoolOp.CREATE -> {
                String rule = m.crushRule() < 0 ? "" : osdmap.map().crushMap().ruleName(m.crushRule());
                if (rule == null) {
                    reply(session, m, -Errno.ENOENT, null);
                } else {
                    runCommand(session, m, "osd pool create", Map.of("pool", m.name(), "rule", rule));
                }
            }
            case PoolOp.DELETE -> {
                String name = osdmap.map().poolName(m.pool());
                Map<String, Object> arguments = name == null
                        ? Map.of("pool", "")
                        : Map.of("pool", name, "pool2", name, "yes_i_really_really_mean_it", true);
                runCommand(session, m, "osd pool rm", arguments);
            }
            default -> {
                if (!proposals.whenWriteable(() -> snapshot(session, m))) {
                    reply(session, m, -Errno.EAGAIN, null);
                }
            }
        }
    }

    private void runCommand(MonSession session, PoolOp m, String prefix, Map<String, Object> arguments) {
        CommandInvocation call =
                new CommandInvocation(prefix, arguments, Bytes.EMPTY, session.caller(), List.of(prefix));
        commands.accept(call, outcome -> {
            boolean existed = outcome.result() == 0 && !outcome.afterCommit() && m.op() == PoolOp.CREATE;
            boolean missing = outcome.result() == 0 && !outcome.afterCommit() && m.op() == PoolOp.DELETE;
            int result = existed ? -Errno.EEXIST : missing ? -Errno.ENOENT : outcome.result();
            reply(session, m, result, null);
        });
    }

    private void reply(MonSession session, PoolOp m, int result, @Nullable Bytes response) {
        if (result == -Errno.EPERM) {
            denied.accept(session.caller(), "pool_op=" + m.op() + " pool=" + m.pool());
        }
        OsdMap map = osdmap.map();
        session.send(new PoolOpReply(m.tid(), osdmap.version(), map.fsid(), result, map.epoch(), response));
    }

    private void snapshot(MonSession session, PoolOp m) {
        try {
            Bytes response = changeSnapshots(session, m);
            proposals.whenCommitted(() -> reply(session, m, 0, response));
        } catch (CommandException r) {
            reply(session, m, -r.errno(), null);
        }
    }

    /**
     * Creates or removes a snapshot for a client's pool operation. Returns the payload of the reply, or null if it has
     * none.
     *
     * @throws CommandException if the operation is refused
     */
    private @Nullable Bytes changeSnapshots(MonSession session, PoolOp m) {
        PgPool pool = orMissing(osdmap.pendingMap().pool(m.pool()), "no such pool");
        refuseIf(
                m.op() != PoolOp.DELETE_SNAP && mdsmap.pending().usesPool(m.pool()),
                Errno.EOPNOTSUPP,
                "a file system uses the pool");
        switch (m.op()) {
            case PoolOp.CREATE_UNMANAGED_SNAP -> {
                // The manager takes the pool from an image's header, and the first snap id disables pool snapshots.
                refuseIf(
                        session.name().equals(MgrModuleIdentity.RBD.entity()) && !pool.isUnmanagedSnapsMode(),
                        Errno.EPERM,
                        "the pool has no images");
                invalidIf(pool.isPoolSnapsMode(), "the pool has pool snapshots");
                long snap = snaps.createSelfManaged(m.pool(), pool);
                owners.created(session, m, snap);
                return new Encoder(8).u64(snap).toBytes();
            }
            case PoolOp.DELETE_UNMANAGED_SNAP -> {
                invalidIf(pool.isPoolSnapsMode(), "the pool has pool snapshots");
                if (!osdmap.isRemovedSnap(m.pool(), m.snap())) {
                    refuseIf(!pool.isUnmanagedSnapsMode(), Errno.EOPNOTSUPP, "the pool has no self-managed snapshots");
                    refuseIf(Long.compareUnsigned(m.snap(), pool.snapSeq()) > 0, Errno.ENOENT, "no such snapshot");
                    admitRemoval(session, m);
                    snaps.removeSelfManaged(m.pool(), pool, m.snap());
                }
            }
            // As in Ceph, it is no error if a pool snapshot exists or is missing. Clients check that in their map.
            case PoolOp.CREATE_SNAP -> {
                invalidIf(pool.isUnmanagedSnapsMode() || pool.isTier(), "the pool cannot have pool snapshots");
                snaps.create(m.pool(), pool, m.name());
            }
            case PoolOp.DELETE_SNAP -> {
                invalidIf(pool.isUnmanagedSnapsMode(), "the pool cannot have pool snapshots");
                snaps.remove(m.pool(), pool, m.name());
            }
            default -> throw new CommandException(Errno.EINVAL, "unknown operation");
        }
        return null;
    }

    /**
     * Checks that a client may remove a self-managed snapshot now, and deletes the record of who created it (see
     * {@link SelfManagedSnapAuthorizer}).
     *
     * @throws CommandException if the client does not own the snapshot, or too many removed snapshots await trimming
     */
    private void admitRemoval(MonSession session, PoolOp m) {
        boolean isLimited = queued(m.pool()).ranges().size() >= REMOVED_RANGES_MAX
                && !session.caps().allows("osd", "w");
        SnapRemovalQuotaKey who = new SnapRemovalQuotaKey(
                session.name(), m.pool(), session.name().equals(MgrModuleIdentity.RBD.entity()) ? m.name() : "");
        IntervalSet own = beyondLimit.getOrDefault(who, IntervalSet.EMPTY);
        refuseIf(
                isLimited && own.size() >= REMOVALS_GUARANTEED,
                Errno.EAGAIN,
                "too many removed snapshots wait for the OSDs");
        owners.remove(session, m);
        if (isLimited) {
            beyondLimit.put(who, own.plus(m.snap(), 1));
        }
    }

    private IntervalSet queued(long pool) {
        return osdmap.map().removedSnapsQueue().getOrDefault(pool, IntervalSet.EMPTY);
    }

    /**
     * Gives clients back their quota for snapshot removals once the OSDs have purged those snapshots. On the leader,
     * also deletes the {@link SelfManagedSnapAuthorizer} records of deleted pools.
     */
    public void tick() {
        beyondLimit.replaceAll((who, own) -> own.intersect(queued(who.pool)));
        beyondLimit.values().removeIf(IntervalSet::isEmpty);
        proposals.whenWriteable(owners::prune);
    }
}
