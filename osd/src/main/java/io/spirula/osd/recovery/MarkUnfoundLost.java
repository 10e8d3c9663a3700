package io.spirula.osd.recovery;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.pg.CleanRegions;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.op.ObjectStatSumDelta;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.peering.RecoveryEvent;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.store.ObjectChange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Marks a PG's unfound objects as lost, when an operator runs {@code pg mark_unfound_lost}. Each object is reverted to
 * the newest older version that any OSD has. It is deleted if there is none, or if the operator requested that. A
 * limited number of objects is processed at a time, each with a log entry that all members get. Recovery then stores
 * the older version as the new one. Ceph: PrimaryLogPG::do_command and mark_all_unfound_lost.
 */
public final class MarkUnfoundLost {
    private static final int MAX_IN_FLIGHT = 64;

    private final PgMembership pg;
    private final PgStorage storage;
    private final Clock clock;
    private final PgListener listener;
    private final RecoveryDriver recovery;
    private final boolean revert;
    private final ArrayDeque<ObjectId> left;
    private final int all;
    private final Consumer<CommandHandlerResult> done;
    private int inFlight;

    private MarkUnfoundLost(
            PgMembership pg,
            PgStorage storage,
            Clock clock,
            PgListener listener,
            RecoveryDriver recovery,
            boolean revert,
            List<ObjectId> unfound,
            Consumer<CommandHandlerResult> done) {

        this.pg = pg;
        this.storage = storage;
        this.clock = clock;
        this.listener = listener;
        this.recovery = recovery;
        this.revert = revert;
        this.done = done;
        left = new ArrayDeque<>(unfound);
        all = unfound.size();
    }

    /**
     * Marks all unfound objects of a PG as lost, then calls {@code done}.
     *
     * @param revert whether objects are reverted to an older version if there is one; otherwise all are deleted
     * @throws CommandException if an OSD that might have the objects was not queried yet, or for a revert in an
     *     erasure-coded pool
     */
    public static void mark(
            PgMembership pg,
            PgStorage storage,
            Clock clock,
            PgListener listener,
            RecoveryDriver recovery,
            boolean revert,
            Consumer<CommandHandlerResult> done) {
        List<ObjectId> unfound = pg.isServing() ? pg.members().unfound().objects() : List.of();
        if (unfound.isEmpty()) {
            done.accept(CommandHandlerResult.text(
                    "pg has no unfound objects")); // succeeds, so that the command may be repeated
            return;
        }
        if (revert && !pg.members().isReplicated()) {
            throw new CommandException(Errno.EINVAL, "mode must be 'delete' for ec pool");
        }
        if (!pg.members().unfound().isExhausted()) {
            throw new CommandException(
                    Errno.EINVAL,
                    "pg has " + unfound.size()
                            + " unfound objects but we haven't probed all sources, not marking lost");
        }
        new MarkUnfoundLost(pg, storage, clock, listener, recovery, revert, unfound, done).proceed();
    }

    private void proceed() {
        while (inFlight < MAX_IN_FLIGHT && !left.isEmpty()) {
            markLost(left.remove());
        }
        if (inFlight == 0 && left.isEmpty()) {
            done.accept(CommandHandlerResult.text("pg has " + all + " objects unfound and apparently lost marking"));
            listener.handle(new RecoveryEvent.DoRecovery());
        }
    }

    private void markLost(ObjectId object) {
        PgPeeringView members = pg.members();
        PgMissing.Item item = members.missingAnywhere(object);
        if (item == null || members.unfound().isRecoverable(object, item.need())) {
            return; // an OSD that has the object has returned
        }
        EVersion to = revert ? members.unfound().newestAvailable(object) : EVersion.ZERO;
        boolean goesBack = !to.equals(EVersion.ZERO);
        inFlight++;
        storage.statistics().markEstimated();
        PgLogEntry entry = entry(object, item, pg.nextVersion(), to);
        recovery.writes.write(List.of(new LogEntryWithChanges(entry, goesBack ? List.of() : deleted(object))), () -> {
            inFlight--;
            proceed();
        });
        if (!goesBack) {
            storage.contexts().changed(object);
            recovery.settled(object);
        }
    }

    private List<ObjectChange> deleted(ObjectId object) {
        ObjectStatSumDelta delta = new ObjectStatSumDelta();
        delta.objects = -1;
        storage.statistics().count(object, delta);
        return List.of(new ObjectChange.Remove(object));
    }

    private PgLogEntry entry(ObjectId object, PgMissing.Item item, EVersion version, EVersion to) {
        return new PgLogEntry(
                to.equals(EVersion.ZERO) ? PgLogEntry.Op.LOST_DELETE : PgLogEntry.Op.LOST_REVERT,
                object,
                version,
                item.need(),
                to,
                ReqId.NONE,
                clock.now(),
                Bytes.EMPTY,
                0,
                PgLogEntry.NO_ROLLBACK,
                List.of(),
                CleanRegions.DIRTY,
                0,
                List.of());
    }
}
