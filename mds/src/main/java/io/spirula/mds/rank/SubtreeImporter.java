package io.spirula.mds.rank;

import io.spirula.common.env.Reactor;
import io.spirula.mds.caps.CapMigrationNotifier;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MemoryLimits;
import io.spirula.mds.state.NamespaceMutator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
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

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final MemoryLimits limits;
    private final RankClients clients;
    private final SubtreeMigrator migrator;
    private final PeerRank peer;
    private final SubtreeExportRecord handover;
    private final boolean isReturn;
    private final List<ExportedSubtree> subtrees;
    private final Deque<Inode> busy = new ArrayDeque<>();

    SubtreeImporter(
            FileTree tree,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            MemoryLimits limits,
            RankClients clients,
            SubtreeMigrator migrator,
            PeerRank peer,
            SubtreeExportRecord handover) {
        this.peer = peer;
        this.handover = handover;
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.limits = limits;
        this.clients = clients;
        this.migrator = migrator;
        isReturn = tree.subtrees().self == 0;
        subtrees = isReturn
                ? handover.subtrees().stream()
                        .map(s -> tree.subtrees().get(s.id))
                        .filter(Objects::nonNull)
                        .toList()
                : handover.subtrees();
    }

    void start() {
        if (cluster.osdMap().epoch() < handover.osdMapEpoch()) {
            cluster.withNewestOsdMap(this::start);
        } else {
            storage.backedUpTables().read(OmapTable.GLOBALS, globals -> {
                tree.cache().reads().load(globals);
                if (!isReturn) { // Rank 0 changes only the snapshots of the subtrees that it has.
                    tree.snapshots().load(globals);
                }
                load();
            });
        }
    }

    private void load() {
        clients.coherence().caps().raiseEpochBarrier(handover.osdMapEpoch());
        clients.server().continueVersions(handover.version());
        tree.subtrees().advanceClock(handover.number());
        tree.subtrees().put(subtrees, ExportedSubtree.MigrationState.ARRIVING);
        tree.cache()
                .migrated(subtrees.stream()
                        .map(s -> tree.cache().cached(s.root))
                        .filter(Objects::nonNull)
                        .toList());
        // A flush may change the statistics, so the roots come first.
        tree.cache().visit(MAX_INODES_IN_FLIGHT, subtrees, subtree -> subtree.root, this::take, this::loadClaims);
    }

    private void loadClaims() {
        AsyncForEach.run(MAX_INODES_IN_FLIGHT, handover.claims().iterator(), this::loadClaim, this);
    }

    /**
     * Loads the inode of a migrating cap and imports the cap. Skips the cap if the client's cephx key is far over its
     * memory share at this rank.
     */
    private void loadClaim(SubtreeExportRecord.ExportedCap claim, Runnable done) {
        MdsSession session = clients.sessions().open(claim.client());
        if (session == null || session.account.isOverdrawn()) {
            reactor.execute(done);
            return;
        }
        tree.cache().find(claim.ino(), inode -> {
            take(claim, inode);
            reactor.execute(done);
        });
    }

    private void take(ExportedSubtree subtree, @Nullable Inode root) {
        if (root == null) {
            subtree.markRecalled(); // Rank 0 deals with the damage.
        } else if (isReturn && root.parent() != null) {
            NamespaceMutator.weighBranch(root);
            migrator.count(subtree, root.parent(), root.attributes().tree());
        }
    }

    /**
     * Imports a cap if there is room for it. Otherwise the client opens the file again, but it cannot do so if the file
     * is deleted.
     */
    private void take(SubtreeExportRecord.ExportedCap claim, @Nullable Inode inode) {
        MdsSession session = clients.sessions().open(claim.client());
        if (inode != null
                && session != null
                && (inode.isDeleted() ? !session.account.isOverdrawn() : session.account.hasRoomForImport())
                && tree.subtrees().isMoving(inode)) {
            Cap cap = clients.coherence().caps().importCap(session, inode);
            cap.setWanted(claim.wanted());
            if (claim.writable()) {
                cap.permitWrites();
            }
            clients.coherence().migration().adopt(cap, peer.rank, claim.capId());
            busy.add(inode);
        }
    }

    /**
     * Evicts the holders of the imported locks whose keys have more than twice their limit of locks. Otherwise a key
     * could pile up locks at one rank by taking them at another one.
     */
    private void evictLockHoarders() {
        long most = 2 * limits.locksPerKey();
        handover.locks().stream()
                .map(held -> clients.sessions().open(held.lock().client()))
                .filter(session -> session != null && session.account.lockCount() > most)
                .distinct()
                .toList()
                .forEach(session -> clients.sessions().evict(session, "whose key has too many file locks", () -> {}));
    }

    /** Completes the import, if all clients have answered. */
    @Override
    public void run() {
        if (!CapMigrationNotifier.awaitIdle(busy, this)) {
            return;
        }
        handover.locks().stream()
                .filter(held -> clients.sessions().open(held.lock().client()) != null)
                .forEach(held -> clients.coherence().locks().restore(held.ino(), held.rule(), held.lock()));
        evictLockHoarders();
        subtrees.forEach(isReturn ? tree.subtrees()::erase : tree.subtrees()::store);
        peer.take(handover.number());
        storage.journal().sync(() -> {
            migrator.thaw(subtrees);
            peer.imported();
        });
    }
}
