package io.spirula.mds.rank;

import io.spirula.mds.caps.CapMigrationNotifier;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.NamespaceMutator;
import io.spirula.mds.state.RankContext;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.OmapTable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Imports the subtrees of a {@link SubtreeExportRecord}. They stay frozen until the clients have confirmed their new
 * caps, and the completion is durable. If the daemon fails before that, the next daemon of this rank gets the handover
 * again.
 */
final class SubtreeImporter implements Runnable {
    private static final int MAX_INODES_IN_FLIGHT = 256;

    private final Rank rank;
    private final RankContext fs;
    private final PeerRank peer;
    private final SubtreeExportRecord handover;
    private final boolean isReturn;
    private final List<ExportedSubtree> subtrees;
    private final Deque<Inode> busy = new ArrayDeque<>();

    SubtreeImporter(Rank rank, PeerRank peer, SubtreeExportRecord handover) {
        this.rank = rank;
        this.peer = peer;
        this.handover = handover;
        fs = rank.fs;
        isReturn = fs.subtrees().self == 0;
        subtrees = isReturn
                ? handover.subtrees().stream()
                        .map(s -> fs.subtrees().get(s.id))
                        .filter(Objects::nonNull)
                        .toList()
                : handover.subtrees();
    }

    void start() {
        if (fs.cluster().osdMap().epoch() < handover.osdMapEpoch()) {
            fs.cluster().withNewestOsdMap(this::start);
        } else {
            fs.backedUpTables().read(OmapTable.GLOBALS, globals -> {
                fs.reads().load(globals);
                if (!isReturn) { // Rank 0 changes only the snapshots of the subtrees that it has.
                    fs.snapshots().load(globals);
                }
                load();
            });
        }
    }

    private void load() {
        rank.coherence.caps().raiseEpochBarrier(handover.osdMapEpoch());
        rank.server.continueVersions(handover.version());
        fs.subtrees().advanceClock(handover.number());
        fs.subtrees().put(subtrees, ExportedSubtree.MigrationState.ARRIVING);
        fs.cache()
                .migrated(subtrees.stream()
                        .map(s -> fs.cache().cached(s.root))
                        .filter(Objects::nonNull)
                        .toList());
        // A flush may change the statistics, so the roots come first.
        fs.cache().visit(MAX_INODES_IN_FLIGHT, subtrees, subtree -> subtree.root, this::take, this::loadClaims);
    }

    private void loadClaims() {
        AsyncForEach.run(MAX_INODES_IN_FLIGHT, handover.claims().iterator(), this::loadClaim, this);
    }

    /**
     * Loads the inode of a migrating cap and imports the cap. Skips the cap if the client's cephx key is far over its
     * memory share at this rank.
     */
    private void loadClaim(SubtreeExportRecord.ExportedCap claim, Runnable done) {
        MdsSession session = rank.sessions.open(claim.client());
        if (session == null || session.account.isOverdrawn()) {
            fs.reactor().execute(done);
            return;
        }
        fs.cache().find(claim.ino(), inode -> {
            take(claim, inode);
            fs.reactor().execute(done);
        });
    }

    private void take(ExportedSubtree subtree, @Nullable Inode root) {
        if (root == null) {
            subtree.markRecalled(); // Rank 0 deals with the damage.
        } else if (isReturn && root.parent() != null) {
            NamespaceMutator.weighBranch(root);
            rank.migrator.count(subtree, root.parent(), root.attributes().tree());
        }
    }

    /**
     * Imports a cap if there is room for it. Otherwise the client opens the file again, but it cannot do so if the file
     * is deleted.
     */
    private void take(SubtreeExportRecord.ExportedCap claim, @Nullable Inode inode) {
        MdsSession session = rank.sessions.open(claim.client());
        if (inode != null
                && session != null
                && (inode.isDeleted() ? !session.account.isOverdrawn() : session.account.hasRoomForImport())
                && fs.subtrees().isMoving(inode)) {
            Cap cap = rank.coherence.caps().importCap(session, inode);
            cap.setWanted(claim.wanted());
            if (claim.writable()) {
                cap.permitWrites();
            }
            rank.capMigration.adopt(cap, peer.rank, claim.capId());
            busy.add(inode);
        }
    }

    /**
     * Evicts the holders of the imported locks whose keys have more than twice their limit of locks. Otherwise a key
     * could pile up locks at one rank by taking them at another one.
     */
    private void evictLockHoarders() {
        long most = 2 * fs.settings().limits().locksPerKey();
        handover.locks().stream()
                .map(held -> rank.sessions.open(held.lock().client()))
                .filter(session -> session != null && session.account.lockCount() > most)
                .distinct()
                .toList()
                .forEach(session -> rank.sessions.evict(session, "whose key has too many file locks", () -> {}));
    }

    /** Completes the import, if all clients have answered. */
    @Override
    public void run() {
        if (!CapMigrationNotifier.awaitIdle(busy, this)) {
            return;
        }
        handover.locks().stream()
                .filter(held -> rank.sessions.open(held.lock().client()) != null)
                .forEach(held -> rank.coherence.locks().restore(held.ino(), held.rule(), held.lock()));
        evictLockHoarders();
        subtrees.forEach(isReturn ? fs.subtrees()::erase : fs.subtrees()::store);
        peer.take(handover.number());
        fs.journal().sync(() -> {
            rank.migrator.thaw(subtrees);
            peer.imported();
        });
    }
}
