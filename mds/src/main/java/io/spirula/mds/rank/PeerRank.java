package io.spirula.mds.rank;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * This rank's view of another MDS rank: its last status message, and the subtree migrations to and from it. At most one
 * migration in each direction is in flight.
 */
final class PeerRank {
    /** The time without a status message after which the peer rank counts as unreachable. */
    private static final long SILENCE_NANOS = Duration.ofSeconds(5).toNanos();

    final int rank;

    /**
     * The encoded attributes of subtree roots or quota directories that the next status message carries to the peer.
     */
    final Map<Long, Bytes> directories = new TreeMap<>();

    private final SubtreeMap subtrees;
    private final Journal journal;
    private final RankClusterAccess cluster;
    private final Clock clock;
    private final SessionMap ownSessions;
    private final SubtreeMigrator migrator;
    private final Bytes handoverKey;
    private final Bytes takenKey;

    /** The global id of the peer's daemon that has sent the last status message, or 0. */
    private long gid;

    private Set<Long> sessions = Set.of();
    private long heardAtNanos;
    private boolean mayStop;
    private long taken;
    private Bytes handover;
    private long handoverNumber;
    private @Nullable SubtreeExporter export;
    private boolean importing;
    private boolean sending;
    private boolean hasNews;

    PeerRank(
            SubtreeMap subtrees,
            Journal journal,
            RankClusterAccess cluster,
            Clock clock,
            SessionMap ownSessions,
            SubtreeMigrator migrator,
            int rank,
            Map<Bytes, Bytes> records) {
        this.rank = rank;
        this.subtrees = subtrees;
        this.journal = journal;
        this.cluster = cluster;
        this.clock = clock;
        this.ownSessions = ownSessions;
        this.migrator = migrator;
        handoverKey = Bytes.of("handover." + rank);
        takenKey = Bytes.of("taken." + rank);
        taken = OmapTable.number(records.getOrDefault(takenKey, OmapTable.key(0)));
        handover = records.getOrDefault(handoverKey, Bytes.EMPTY);
        handoverNumber = handover.isEmpty()
                ? 0
                : SubtreeExportRecord.CODEC.fromBytes(handover).number();
    }

    private MdsState state() {
        MdsInfo holder = cluster.mdsMap().holder(rank);
        return holder == null ? MdsState.NULL : holder.state();
    }

    /** Returns whether the daemon that now holds the peer rank has sent a status message in the last five seconds. */
    boolean isHeard() {
        return gid == cluster.mdsMap().up().getOrDefault(rank, -1L) && clock.nanoTime() - heardAtNanos < SILENCE_NANOS;
    }

    /** Returns whether the peer rank is active and reachable, so that subtrees can be exported to it. */
    boolean isReady() {
        return state() == MdsState.ACTIVE && isHeard();
    }

    boolean hasSession(MdsSession session) {
        return sessions.contains(session.id);
    }

    /** Returns whether this rank has exported subtrees whose import the peer has not confirmed yet. */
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

    void export(List<ExportedSubtree> leaving) {
        export = migrator.newExporter(this, leaving);
        export.start();
    }

    void aborted() {
        export = null;
    }

    /** Journals the record of an export to the peer, and sends it once it is durable. */
    void commit(SubtreeExportRecord record) {
        handover = SubtreeExportRecord.CODEC.toBytes(record);
        handoverNumber = record.number();
        journal.put(subtrees.table, handoverKey, handover);
        send();
    }

    /**
     * Journals that this rank has imported the subtrees of the peer's {@link SubtreeExportRecord} with the given
     * number.
     */
    void take(long number) {
        taken = number;
        journal.put(subtrees.table, takenKey, OmapTable.key(number));
    }

    void imported() {
        importing = false;
        migrator.advance();
    }

    void handle(RankStatusMessage status) {
        gid = cluster.mdsMap().up().getOrDefault(rank, 0L);
        sessions = new HashSet<>(status.sessions());
        heardAtNanos = clock.nanoTime();
        mayStop = status.mayStop();
        if (!handover.isEmpty() && status.taken() >= handoverNumber) {
            handover = Bytes.EMPTY;
            journal.remove(subtrees.table, handoverKey);
            if (export != null) {
                export.confirmed();
                export = null;
            }
            subtrees.wake();
        }
        Set<Long> recalled = new HashSet<>(status.recalled());
        subtrees.recall(subtree -> recalled.contains(subtree.id), "a reason that rank 0 has logged");
        if (!importing && !status.handover().isEmpty()) {
            SubtreeExportRecord offered = SubtreeExportRecord.CODEC.fromBytes(status.handover());
            if (offered.number() > taken) {
                importing = true;
                migrator.newImporter(this, offered).start();
            }
        }
    }

    /** Continues the subtree export to this peer, if one is in progress. */
    void advance() {
        if (export != null) {
            export.run();
        }
    }

    /** Sends this rank's status message to the peer as soon as the state that it reports is durable. */
    void send() {
        hasNews = sending;
        if (sending || state() != MdsState.ACTIVE && state() != MdsState.STOPPING) {
            return;
        }
        List<ExportedSubtree> lent =
                subtrees.all().stream().filter(subtree -> subtree.rank == rank).toList();
        List<Long> open = ownSessions.all().stream()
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
        journal.sync(() -> {
            cluster.sendToRank(rank, encoded);
            sending = false;
            if (hasNews) {
                send();
            }
        });
    }
}
