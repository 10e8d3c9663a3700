package io.spirula.mds.rank;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.RecursiveStats;
import io.spirula.mds.request.FsChangeHookInvoker;
import io.spirula.mds.state.ExportPin;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.store.RankStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when subtrees migrate, and propagates recursive statistics across subtree boundaries. Subtrees migrate only
 * between rank 0 and another rank: they are exported when a pinned directory is used, and return when a request needs
 * that or the other rank stops.
 *
 * <p>If a client or an OSD blocks an export for 15 s, rank 0 unfreezes the subtree, logs that, and keeps it for
 * {@code mds_cap_revoke_eviction_timeout}. If a client blocks a return for 15 s, the rank serves the subtree to all
 * other clients again, and tries once more when that client has answered or is evicted. That client gets no caps in the
 * subtree until it has returned, and is evicted if it blocks the second attempt for its session timeout. A rank that
 * has no message from the other rank for 5 s begins no migration, and cancels one that is still waiting for clients.
 *
 * <p>Requests in the subtree wait while the exporter writes a checkpoint and scans its cache, and the importer scans
 * all files that await their backtrace or purging. The kernel's client does not say which of its idle files are open,
 * so all its caps move.
 */
final class SubtreeMigrator {
    /** The number of ticks after which the attributes of a subtree's root are sent again, in case they were lost. */
    private static final int REPORT_PERIOD = 16;

    private static final int MAX_DOUBLINGS = 6;

    /**
     * The maximum number of directories (subtree roots and their ancestors) in one export back to rank 0. Rank 0 must
     * keep all of them in its cache during the import.
     */
    private static final int RETURNED_DIRECTORIES = 1024;

    /**
     * The pause after a pinned directory has returned to rank 0, during which it is not exported again. The pause
     * doubles if the directory keeps returning soon after each export.
     */
    private record ReexportBackoff(long untilNanos, long lengthNanos) {
        boolean isRemembered(long nowNanos) {
            return nowNanos < untilNanos + lengthNanos;
        }
    }

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final MdsSettings settings;
    private final RankClients clients;
    private final QuiesceAgent quiescer;
    private final BooleanSupplier isScrubbing;
    private final SubtreeMap subtrees;
    private final SortedMap<Integer, PeerRank> peers = new TreeMap<>();
    private final Map<Long, ReexportBackoff> delays = new HashMap<>();

    /**
     * The last time at which no export back to rank 0 was waiting for resent client requests to finish. Exports wait
     * for such requests for at most the session timeout from this time.
     */
    private long unhinderedAtNanos;

    private Map<Bytes, Bytes> records = Map.of();

    private long ticks;
    private long reportedBatch;
    private boolean stopping;

    SubtreeMigrator(
            FileTree tree,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            MdsSettings settings,
            RankClients clients,
            QuiesceAgent quiescer,
            BooleanSupplier isScrubbing) {
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.settings = settings;
        this.clients = clients;
        this.quiescer = quiescer;
        this.isScrubbing = isScrubbing;
        subtrees = tree.subtrees();
    }

    void load(Map<Bytes, Bytes> stored) {
        records = stored;
        subtrees.load(stored);
        subtrees.whenRecalled(this::advance);
        subtrees.all().stream()
                .map(subtree -> subtree.rank)
                .distinct()
                .filter(other -> !cluster.mdsMap().in().contains(other))
                .forEach(other -> cluster.log()
                        .error("rank " + other + " holds subtrees, but does not exist: set max_mds to " + (other + 1)));
    }

    private PeerRank peer(int number) {
        return peers.computeIfAbsent(
                number,
                n -> new PeerRank(
                        tree.subtrees(),
                        storage.journal(),
                        cluster,
                        reactor.clock(),
                        clients.sessions(),
                        this,
                        n,
                        records));
    }

    private List<PeerRank> peers() {
        return subtrees.self != 0
                ? List.of(peer(0))
                : cluster.mdsMap().in().tailSet(1).stream().map(this::peer).toList();
    }

    SubtreeExporter newExporter(PeerRank peer, List<ExportedSubtree> leaving) {
        return new SubtreeExporter(
                tree, storage.journal(), cluster, reactor.clock(), settings.limits(), clients, this, peer, leaving);
    }

    SubtreeImporter newImporter(PeerRank peer, SubtreeExportRecord handover) {
        return new SubtreeImporter(tree, storage, cluster, reactor, settings.limits(), clients, this, peer, handover);
    }

    boolean isHandingOverTo(int other) {
        return peer(other).isHandingOver();
    }

    boolean isIdle() {
        return peers.values().stream().allMatch(PeerRank::isIdle);
    }

    /** Starts to export all subtrees back to rank 0, because this rank is stopping. */
    void stop() {
        stopping = true;
        advance();
    }

    boolean hasStopped() {
        return stopping && subtrees.all().isEmpty() && peer(0).allowsStop();
    }

    /** Recalls all subtrees to rank 0, and runs a scrub task once they are back. */
    void withWholeTree(Runnable task) {
        if (subtrees.recall(subtree -> true, "a scrub")) {
            subtrees.await(() -> withWholeTree(task));
        } else {
            task.run();
        }
    }

    void handle(int from, Bytes message) {
        if ((from == 0) != (subtrees.self == 0)) {
            RankStatusMessage status = RankStatusMessage.CODEC.fromBytes(message);
            PeerRank peer = peer(from);
            ticks = peer.isHeard() ? ticks : 0;
            peer.handle(status);
            status.directories().forEach((id, encoded) -> take(id, InodeAttributes.decode(new Decoder(encoded))));
            peer.advance();
            returnRecalled();
        }
    }

    void tick() {
        if (subtrees.self == 0) {
            int ranks = cluster.mdsMap().maxMds();
            subtrees.recall(subtree -> subtree.spread != 0 && subtree.spread != ranks, "a change of max_mds");
            delays.values()
                    .removeIf(delay -> !delay.isRemembered(reactor.clock().nanoTime()));
            exportUsedPins(ranks);
            subtrees.all().forEach(this::reportQuotas);
        } else {
            List.copyOf(subtrees.all()).forEach(this::reportRoot);
            reportedBatch = storage.journal().openBatch();
        }
        ticks++;
        advance();
    }

    /** Advances all subtree migrations, and sends a status message to each peer rank. */
    void advance() {
        peers.values().forEach(PeerRank::advance);
        returnRecalled();
        peers().forEach(PeerRank::send);
    }

    private void returnRecalled() {
        if (subtrees.self != 0 && peer(0).mayExport()) {
            Set<ExportedSubtree> heldUp = heldUp();
            List<ExportedSubtree> recalled = subtrees.all().stream()
                    .filter(subtree -> (subtree.isRecalled() || stopping)
                            && subtree.phase() == ExportedSubtree.MigrationState.HERE)
                    .filter(subtree -> !heldUp.contains(subtree))
                    .toList();
            if (!recalled.isEmpty()) {
                long patienceNanos = Duration.ofSeconds(cluster.mdsMap().sessionTimeoutSeconds())
                        .toNanos();
                if (clients.server().blocksExports()
                        && reactor.clock().nanoTime() - unhinderedAtNanos < patienceNanos) {
                    return;
                }
                peer(0).export(firstOf(recalled));
            }
        }
        unhinderedAtNanos = reactor.clock().nanoTime();
    }

    /** Returns the subtrees whose return waits for a laggard. They are served to all other clients meanwhile. */
    private Set<ExportedSubtree> heldUp() {
        Set<ExportedSubtree> heldUp = new HashSet<>();
        if (subtrees.hasLaggards()) {
            clients.coherence().caps().revoking().stream()
                    .filter(cap -> cap.isRevoking() && subtrees.isOfLaggard(cap))
                    .forEach(cap -> heldUp.add(requireNonNull(subtrees.of(cap.inode))));
            for (MdsSession session :
                    clients.coherence().realms().barrier().flushingSinceNanos().keySet()) {
                subtrees.all().stream()
                        .filter(subtree -> subtree.isLaggard(session))
                        .forEach(heldUp::add);
            }
        }
        return heldUp;
    }

    /** Returns the first of the {@code recalled} subtrees, as many as one export back to rank 0 may carry. */
    private static List<ExportedSubtree> firstOf(List<ExportedSubtree> recalled) {
        Set<Long> directories = new HashSet<>();
        int count = 0;
        while (count < recalled.size() && directories.size() < RETURNED_DIRECTORIES) {
            ExportedSubtree subtree = recalled.get(count++);
            directories.add(subtree.root);
            subtree.path().forEach(link -> directories.add(link.directory()));
        }
        return recalled.subList(0, count);
    }

    private void exportUsedPins(int ranks) {
        if (clients.server().usedPins().isEmpty()
                || isScrubbing.getAsBoolean()
                || clients.server().blocksExports()) {
            return;
        }
        SortedMap<Integer, List<ExportedSubtree>> chosen = new TreeMap<>();
        long freeLevels = settings.limits().subtreeLevels()
                - subtrees.all().stream()
                        .mapToLong(subtree -> subtree.path().size())
                        .sum();
        for (long ino : List.copyOf(clients.server().usedPins())) {
            ExportPin pin = pinOf(ino, ranks);
            if (pin == null) {
                clients.server().usedPins().remove(ino);
            } else if (subtrees.isAncestor(ino)) {
                subtrees.recall(subtree -> subtree.isIn(ino), "a pin above");
            } else if (peer(pin.rank()).mayExport() && !isDelayed(ino)) {
                clients.server().usedPins().remove(ino);
                List<Inode.ParentDentry> path = pathOf(pin.directory());
                if (path.size() <= freeLevels) {
                    freeLevels -= path.size();
                    chosen.computeIfAbsent(pin.rank(), r -> new ArrayList<>())
                            .add(new ExportedSubtree(
                                    subtrees.advanceClock(0),
                                    ino,
                                    pin.rank(),
                                    pin.spread(),
                                    pin.directory().sharesInodes(),
                                    path));
                } else {
                    reportFull(pin.directory());
                }
            }
        }
        chosen.forEach((other, leaving) -> peer(other).export(leaving));
    }

    /** Returns a directory's export pin if the directory should be exported now, or else null. */
    private @Nullable ExportPin pinOf(long ino, int ranks) {
        Inode directory = tree.cache().cached(ino);
        if (directory == null || !subtrees.serves(directory) || FsChangeHookInvoker.keepsEvents(directory)) {
            return null;
        }
        ExportPin pin = ExportPin.above(directory, ranks);
        return pin != null && pin.directory() == directory && !quiescer.keeps(directory) ? pin : null;
    }

    private boolean isDelayed(long directory) {
        ReexportBackoff delay = delays.get(directory);
        return delay != null && reactor.clock().nanoTime() < delay.untilNanos;
    }

    private void reportFull(Inode pinned) {
        cluster.logLimit()
                .log(
                        "",
                        cluster.log()::warn,
                        () -> "rank 0 keeps the pinned directory " + pinned
                                + ", because its heap is too small for more subtrees");
    }

    private static List<Inode.ParentDentry> pathOf(Inode directory) {
        List<Inode.ParentDentry> path = new ArrayList<>();
        for (Inode at = directory; at.parent() != null; at = at.parent()) {
            path.add(at.links().getFirst());
        }
        return path;
    }

    /** Returns the cached inodes of some subtrees. */
    List<Inode> inodesOf(List<ExportedSubtree> some) {
        Set<ExportedSubtree> wanted = new HashSet<>(some);
        return tree.cache().select(inode -> wanted.contains(subtrees.of(inode)));
    }

    /** Unfreezes subtrees after an import or an aborted export, and re-evaluates their caps. */
    void thaw(List<ExportedSubtree> served) {
        List<Inode> cached = inodesOf(served);
        if (subtrees.self == 0) {
            subtrees.remove(served);
            long least = settings.exportPause().toNanos();
            for (ExportedSubtree subtree : served) {
                ReexportBackoff last = delays.get(subtree.root);
                long length = last == null ? least : Math.min(2 * last.lengthNanos, least << MAX_DOUBLINGS);
                delays.put(subtree.root, new ReexportBackoff(reactor.clock().nanoTime() + length, length));
            }
        } else {
            subtrees.put(served, ExportedSubtree.MigrationState.HERE);
        }
        tree.cache().migrated(List.of());
        cached.forEach(clients.coherence().caps()::reevaluate);
        clients.coherence().caps().purgeQueue().start();
    }

    /**
     * Postpones the next export of subtrees whose export was aborted. The delay is the cap revocation timeout, within
     * which a client that has blocked the export answers or is evicted.
     */
    void postpone(List<ExportedSubtree> kept, String reason) {
        long length = settings.revokeTimeout().toNanos();
        kept.forEach(subtree ->
                delays.put(subtree.root, new ReexportBackoff(reactor.clock().nanoTime() + length, length)));
        cluster.log()
                .warn("rank 0 keeps " + kept.size() + " pinned directories for another "
                        + settings.revokeTimeout().toSeconds()
                        + " seconds, because " + reason);
    }

    private void reportRoot(ExportedSubtree subtree) {
        Inode cached = tree.cache().cached(subtree.root);
        if (ticks == 0
                || (ticks + subtree.id) % REPORT_PERIOD == 0
                || cached != null && cached.savedIn() >= reportedBatch) {
            tree.cache().find(subtree.root, root -> {
                if (root != null) {
                    peer(0).directories.put(subtree.id, encode(root));
                }
            });
        }
    }

    private void reportQuotas(ExportedSubtree subtree) {
        for (Inode.ParentDentry link : subtree.path()) {
            Inode above = tree.cache().cached(link.directory());
            if (above != null && above.attributes().quota().isSet()) {
                peer(subtree.rank).directories.put(above.ino, encode(above));
            }
        }
    }

    /**
     * Encodes a directory's attributes for a status message, without xattrs, because one message may describe all
     * subtrees.
     */
    private static Bytes encode(Inode directory) {
        Encoder out = new Encoder();
        directory.attributes().encode(out, false);
        return out.toBytes();
    }

    /**
     * Applies the directory attributes in another rank's status message to this rank's replica of that directory. On
     * rank 0, also updates the recursive statistics of the directories above the exported subtree.
     */
    private void take(long id, InodeAttributes attributes) {
        ExportedSubtree subtree = subtrees.self == 0 ? subtrees.get(id) : null;
        Inode copy = subtrees.self != 0
                ? tree.cache().cached(id)
                : subtree == null ? null : tree.cache().cached(subtree.root);
        if (copy != null && copy.isReplica() && subtree == null) {
            copy.refreshReplica(attributes.tree());
        } else if (copy != null && copy.isReplica()) {
            copy.refreshReplica(attributes);
        }
        if (subtree != null && !attributes.tree().equals(subtree.counted())) {
            tree.cache().find(subtree.path().getFirst().directory(), parent -> {
                if (parent != null && subtree.phase() == ExportedSubtree.MigrationState.AWAY) {
                    count(subtree, parent, attributes.tree());
                }
            });
        }
    }

    /**
     * Updates the recursive statistics of the directories above an exported subtree with the subtree's current
     * statistics.
     */
    void count(ExportedSubtree subtree, Inode parent, RecursiveStats stats) {
        tree.namespace().count(parent, stats.minus(subtree.counted()));
        subtree.setCounted(stats);
        subtrees.store(subtree);
    }
}
