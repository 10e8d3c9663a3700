package io.spirula.mds.rank;

import static java.util.Objects.requireNonNull;

import io.spirula.common.env.Clock;
import io.spirula.mds.caps.CapMigrationNotifier;
import io.spirula.mds.caps.FileLocks;
import io.spirula.mds.caps.SnapTraceBarrier;
import io.spirula.mds.request.FsChangeHookInvoker;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MemoryLimits;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.Journal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Exports subtrees to another rank. It freezes them, revokes all caps, drops the inodes from the cache, flushes the
 * journal, and then commits the {@link SubtreeExportRecord}. If the daemon fails before that record is durable, the
 * next daemon of this rank still has the subtrees, and gets the caps from the clients' reconnects.
 */
final class SubtreeExporter implements Runnable {
    /** The maximum number of caps that migrate with one export. Clients reopen the other files by themselves. */
    private static final int MAX_MOVED = 250_000;

    /** The longest time for which subtrees stay frozen for clients that do not release their caps. */
    private static final long FREEZE_TIMEOUT_NANOS = Duration.ofSeconds(15).toNanos();

    private final FileTree tree;
    private final Journal journal;
    private final RankClusterAccess cluster;
    private final Clock clock;
    private final MemoryLimits limits;
    private final RankClients clients;
    private final SubtreeMigrator migrator;
    private final SnapTraceBarrier barrier;
    private final PeerRank peer;
    private final List<ExportedSubtree> subtrees;
    private final boolean isReturn;
    private final long startNanos;
    private final Deque<Inode> busy = new ArrayDeque<>();
    private final Set<Long> directories = new HashSet<>();

    /** The capabilities on the frozen inodes. No new ones are issued. */
    private final List<Cap> caps = new ArrayList<>();

    /** The clients that may not have processed this rank's snap traces yet. */
    private final List<MdsSession> flushing = new ArrayList<>();

    private int introductions;
    private long nextIntroductionNanos = Long.MIN_VALUE;
    private boolean decided;

    SubtreeExporter(
            FileTree tree,
            Journal journal,
            RankClusterAccess cluster,
            Clock clock,
            MemoryLimits limits,
            RankClients clients,
            SubtreeMigrator migrator,
            PeerRank peer,
            List<ExportedSubtree> subtrees) {
        this.peer = peer;
        this.subtrees = subtrees;
        this.tree = tree;
        this.journal = journal;
        this.cluster = cluster;
        this.clock = clock;
        this.limits = limits;
        this.clients = clients;
        this.migrator = migrator;
        barrier = clients.coherence().realms().barrier();
        isReturn = tree.subtrees().self != 0;
        startNanos = clock.nanoTime();
    }

    void start() {
        tree.subtrees().put(subtrees, ExportedSubtree.MigrationState.LEAVING);
        for (Inode inode : migrator.inodesOf(subtrees)) {
            if (inode.attributes().isDirectory()) {
                directories.add(inode.ino);
            }
            busy.add(inode);
            caps.addAll(inode.caps());
            clients.coherence().caps().revokeForExport(inode);
        }
        clients.coherence().leases().revokeAll(directories, this);
        flushing.addAll(barrier.flush(subtrees));
        run();
    }

    /** Advances the export: aborts it, keeps waiting for clients, or hands the subtrees over. */
    @Override
    public void run() {
        if (decided) {
            return;
        }
        flushing.removeIf(session -> !barrier.isFlushing(session));
        if (!peer.isReady() || !isReturn && subtrees.stream().anyMatch(subtree -> subtree.isRecalled())) {
            abort();
        } else if (!isReturn && clock.nanoTime() - startNanos > FREEZE_TIMEOUT_NANOS) {
            abort();
            migrator.postpone(subtrees, "a client or an OSD blocks their export");
        } else if (isReturn && clock.nanoTime() - startNanos > FREEZE_TIMEOUT_NANOS && addLaggards()) {
            abort();
        } else if (CapMigrationNotifier.awaitIdle(busy, this)
                && clients.coherence().leases().revokeAll(directories, this)
                && flushing.isEmpty()) {
            caps.removeIf(cap -> cap.session.capOn(cap.inode.ino) != cap);
            if (!isReturn
                    && caps.stream().anyMatch(cap -> mayBeOpen(cap) && FsChangeHookInvoker.keepsEvents(cap.inode))) {
                abort();
            } else if (haveSessions() && locksFit()) {
                handOver();
            }
        }
    }

    /**
     * Records the clients that hold the return up as laggards, and returns whether any of them is new. The return is
     * then postponed. A known laggard is waited for, because its late answers could otherwise prevent the return for
     * ever.
     */
    private boolean addLaggards() {
        List<Cap> held = busy.stream()
                .flatMap(inode -> inode.caps().stream())
                .filter(cap -> cap.isRevoking() && !tree.subtrees().isOfLaggard(cap))
                .toList();
        held.forEach(
                cap -> tree.subtrees().addLaggard(requireNonNull(tree.subtrees().of(cap.inode)), cap.session));
        String awaited = held.isEmpty() ? null : held.getFirst().session + " releases inode " + held.getFirst().inode;
        for (MdsSession session : flushing) {
            for (ExportedSubtree subtree : subtrees) {
                if (barrier.concerns(session, subtree) && !subtree.isLaggard(session)) {
                    tree.subtrees().addLaggard(subtree, session);
                    awaited = awaited == null ? session + " answers" : awaited;
                }
            }
        }
        if (awaited != null) {
            cluster.log().warn("rank " + tree.subtrees().self + " keeps a subtree until client " + awaited);
        }
        return awaited != null;
    }

    /**
     * Returns whether a cap migrates to the importing rank instead of being dropped. A cap migrates if its file may be
     * open, if its directory has a quota, or if the client may still resend a flush for it.
     */
    private static boolean moves(Cap cap) {
        return cap.session.isOpen()
                && (mayBeOpen(cap)
                        || cap.inode.attributes().quota().isSet()
                        || cap.session.hasCompletedFlush(cap.lastFlushTid()));
    }

    /**
     * Returns whether a client may have a cap's file open. This is always assumed for kernel clients, which stop
     * wanting caps for an idle open file, and open cached files without a request.
     */
    private static boolean mayBeOpen(Cap cap) {
        return cap.wanted() != 0 || cap.session.isKernel();
    }

    /**
     * Returns whether all clients with migrating caps have durable sessions at the other rank. Prompts the others to
     * open one.
     */
    private boolean haveSessions() {
        Map<MdsSession, Cap> strangers = new LinkedHashMap<>();
        caps.stream()
                .filter(cap -> moves(cap) && !peer.hasSession(cap.session))
                .forEach(cap -> strangers.put(cap.session, cap));
        caps.stream().filter(cap -> cap.wanted() == 0).forEach(cap -> strangers.replace(cap.session, cap));
        if (strangers.isEmpty() || clock.nanoTime() < nextIntroductionNanos) {
            return strangers.isEmpty();
        }
        if (isReturn && ++introductions > cluster.mdsMap().sessionTimeoutSeconds()) {
            strangers
                    .keySet()
                    .forEach(s -> clients.sessions().evict(s, "which opens no session with rank 0", () -> {}));
        } else {
            // The acknowledgements of flushes go first. A client is not to blame for the time that this takes.
            nextIntroductionNanos = Long.MAX_VALUE;
            journal.sync(() -> {
                nextIntroductionNanos = clock.nanoTime() + 1_000_000_000;
                strangers.values().forEach(this::introduce);
            });
        }
        return false;
    }

    private void introduce(Cap cap) {
        if (!decided && peer.isHeard() && cap.session.capOn(cap.inode.ino) == cap) {
            clients.coherence().migration().introduce(cap, peer.rank);
            busy.add(cap.inode); // The kernel warns if the other rank's import overtakes this rank's.
        }
    }

    /**
     * Returns whether the export's record has room for all file locks. Otherwise aborts the export. A return cannot be
     * refused, so it evicts clients instead, those of the keys with the most locks first.
     */
    private boolean locksFit() {
        Map<Long, Long> counts = clients.coherence().locks().countByClient(numbersOf(migrator.inodesOf(subtrees)));
        long excess = counts.values().stream().mapToLong(Long::longValue).sum() - limits.locksPerMigration();
        if (excess <= 0) {
            return true;
        }
        if (!isReturn) {
            abort();
            migrator.postpone(subtrees, "they have too many file locks");
            return false;
        }
        List<MdsSession> holders = clients.sessions().all().stream()
                .filter(session -> counts.containsKey(session.id))
                .sorted(Comparator.comparing(MdsSession::isOpen)
                        .thenComparingLong(session -> -session.account.lockCount())
                        .thenComparingLong(session -> -counts.getOrDefault(session.id, 0L)))
                .toList();
        for (MdsSession holder : holders) {
            if (excess > 0 && holder.isOpen()) {
                clients.sessions().evict(holder, "whose file locks do not fit into a migration", () -> {});
            }
            excess -= counts.getOrDefault(holder.id, 0L);
        }
        return false;
    }

    private static Set<Long> numbersOf(List<Inode> inodes) {
        return inodes.stream().map(inode -> inode.ino).collect(Collectors.toSet());
    }

    private void abort() {
        decided = true;
        peer.aborted();
        migrator.thaw(subtrees);
    }

    private void handOver() {
        decided = true;
        List<SubtreeExportRecord.ExportedCap> claims = caps.stream()
                .filter(SubtreeExporter::moves)
                .sorted(Comparator.comparing(cap -> cap.wanted() == 0))
                .limit(MAX_MOVED)
                .map(cap -> new SubtreeExportRecord.ExportedCap(
                        cap.session.id, cap.inode.ino, cap.id, cap.wanted(), cap.isWritable()))
                .toList();
        caps.forEach(clients.coherence().caps()::forget);
        List<Inode> inodes = migrator.inodesOf(subtrees);
        List<FileLocks.FileLockOnInode> locks = clients.coherence().locks().removeFiles(numbersOf(inodes));
        if (isReturn) {
            barrier.forget(subtrees);
            tree.subtrees().remove(subtrees);
            tree.cache().migrated(inodes);
            tree.cache()
                    .migrated(tree.cache()
                            .select(copy -> copy.isReplica() && !tree.subtrees().keepsReplicaOf(copy.ino)));
            List.copyOf(tree.damage().all().keySet()).forEach(tree.damage()::clear);
        } else {
            subtrees.forEach(s -> s.setCounted(
                    requireNonNull(tree.cache().cached(s.root)).attributes().tree()));
            tree.subtrees().put(subtrees, ExportedSubtree.MigrationState.AWAY);
            tree.cache().migrated(inodes);
        }
        long number = tree.subtrees().advanceClock(0);
        var handover = new SubtreeExportRecord(
                number, clients.server().version(), cluster.osdMap().epoch(), subtrees, claims, locks);
        journal.flush(() -> {
            subtrees.forEach(isReturn ? tree.subtrees()::erase : tree.subtrees()::store);
            peer.commit(handover);
        });
    }

    /** Returns whether this export has handed its subtrees over or was aborted. */
    boolean hasGivenUp() {
        return decided;
    }

    /** Handles the importer's confirmation: tells clients to drop the caps that the importer has not replaced. */
    void confirmed() {
        caps.forEach(cap -> CapMigrationNotifier.end(cap.session, cap.inode.ino, cap.id));
    }
}
