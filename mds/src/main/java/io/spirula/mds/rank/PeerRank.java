package io.spirula.mds.rank;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankContext;
import io.spirula.mds.state.Subtree;
import io.spirula.mds.store.OmapTable;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * This rank's connection to another rank: the last status from it, and the migrations to and from it. At most one
 * handover in each direction is in flight.
 */
final class PeerRank {
    /** The time without a status after which the other rank counts as cut off. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(5).toNanos();

    final int rank;

    /** The attributes for the next status. */
    final Map<Long, Bytes> directories = new TreeMap<>();

    private final Rank own;
    private final RankContext fs;
    private final Bytes handoverKey;
    private final Bytes takenKey;

    /** The daemon that has sent the sessions, or 0. */
    private long gid;

    private Set<Long> sessions = Set.of();
    private long heardAtNanos;
    private boolean mayStop;
    private long taken;
    private Bytes handover;
    private long handoverNumber;
    private @Nullable SubtreeExport export;
    private boolean importing;
    private boolean sending;
    private boolean hasNews;

    PeerRank(Rank own, int rank, Map<Bytes, Bytes> records) {
        this.own = own;
        this.rank = rank;
        fs = own.fs;
        handoverKey = Bytes.of("handover." + rank);
        takenKey = Bytes.of("taken." + rank);
        taken = OmapTable.number(records.getOrDefault(takenKey, OmapTable.key(0)));
        handover = records.getOrDefault(handoverKey, Bytes.EMPTY);
        handoverNumber = handover.isEmpty()
                ? 0
                : SubtreeHandover.CODEC.fromBytes(handover).number();
    }

    private MdsState state() {
        MdsInfo holder = fs.map().holder(rank);
        return holder == null ? MdsState.NULL : holder.state();
    }

    /** Returns whether the daemon that holds the rank now has sent a status lately. */
    boolean isHeard() {
        return gid == fs.map().up().getOrDefault(rank, -1L) && fs.nanoTime() - heardAtNanos < SILENCE_NANOS;
    }

    /** Returns whether the rank can take subtrees. */
    boolean isReady() {
        return state() == MdsState.ACTIVE && isHeard();
    }

    boolean hasSession(MdsSession session) {
        return sessions.contains(session.id);
    }

    /** Returns whether this rank has given up subtrees that the other one has not confirmed. */
    boolean isHandingOver() {
        return !handover.isEmpty() || export != null && export.hasGivenUp();
    }

    boolean isIdle() {
        return handover.isEmpty() && export == null && !importing;
    }

    boolean allowsStop() {
        return mayStop && isIdle();
    }

    boolean mayExport() {
        return handover.isEmpty() && export == null && isReady();
    }

    void export(List<Subtree> subtrees) {
        export = new SubtreeExport(own, this, subtrees);
        export.start();
    }

    void aborted() {
        export = null;
    }

    /** Stores a handover with the open batch. */
    void commit(SubtreeHandover record) {
        handover = SubtreeHandover.CODEC.toBytes(record);
        handoverNumber = record.number();
        fs.journal().put(fs.subtrees().table, handoverKey, handover);
        send();
    }

    /** Stores the completion of the other rank's handover with the open batch. */
    void take(long number) {
        taken = number;
        fs.journal().put(fs.subtrees().table, takenKey, OmapTable.key(number));
    }

    void imported() {
        importing = false;
        own.migrator.advance();
    }

    void handle(RankStatusMessage status) {
        gid = fs.map().up().getOrDefault(rank, 0L);
        sessions = new HashSet<>(status.sessions());
        heardAtNanos = fs.nanoTime();
        mayStop = status.mayStop();
        if (!handover.isEmpty() && status.taken() >= handoverNumber) {
            handover = Bytes.EMPTY;
            fs.journal().remove(fs.subtrees().table, handoverKey);
            if (export != null) {
                export.confirmed();
                export = null;
            }
            fs.subtrees().wake();
        }
        Set<Long> recalled = new HashSet<>(status.recalled());
        fs.subtrees().recall(subtree -> recalled.contains(subtree.id), "a reason that rank 0 has logged");
        if (!importing && !status.handover().isEmpty()) {
            SubtreeHandover offered = SubtreeHandover.CODEC.fromBytes(status.handover());
            if (offered.number() > taken) {
                importing = true;
                new SubtreeImport(own, this, offered).start();
            }
        }
    }

    /** Continues the export, if there is one. */
    void advance() {
        if (export != null) {
            export.run();
        }
    }

    /** Sends this rank's status as soon as all that it says is durable. */
    void send() {
        hasNews = sending;
        if (sending || state() != MdsState.ACTIVE && state() != MdsState.STOPPING) {
            return;
        }
        List<Subtree> lent = fs.subtrees().all().stream()
                .filter(subtree -> subtree.rank == rank)
                .toList();
        List<Long> open = own.sessions.all().stream()
                .filter(MdsSession::isOpen)
                .map(session -> session.id)
                .toList();
        List<Long> recalled =
                lent.stream().filter(s -> s.isRecalled()).map(s -> s.id).toList();
        boolean hasAllBack = state() == MdsState.STOPPING && lent.isEmpty() && isIdle();
        var status = new RankStatusMessage(open, taken, handover, recalled, hasAllBack, directories);
        Bytes encoded = RankStatusMessage.CODEC.toBytes(status);
        directories.clear();
        sending = true;
        fs.journal().sync(() -> {
            fs.cluster().sendToRank(rank, encoded);
            sending = false;
            if (hasNews) {
                send();
            }
        });
    }
}
