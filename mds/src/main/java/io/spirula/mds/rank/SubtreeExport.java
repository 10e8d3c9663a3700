package io.spirula.mds.rank;

import static java.util.Objects.requireNonNull;

import io.spirula.mds.caps.CapMigration;
import io.spirula.mds.caps.FileLocks;
import io.spirula.mds.request.FsHookRunner;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankContext;
import io.spirula.mds.state.Subtree;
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

/**
 * Gives subtrees to another rank. It freezes them, takes all bits of capabilities back, drops the inodes from the
 * cache, writes the journal to the tables, and then commits the {@link SubtreeHandover}. If the daemon fails before
 * that record is durable, its successor still has the subtrees, and the clients' reports give it their capabilities.
 */
final class SubtreeExport implements Runnable {
    /** The limit of the capabilities and of the locks that move. Clients open the other files again by themselves. */
    private static final int MAX_MOVED = 250_000;

    /** The time for which rank 0 keeps subtrees frozen at most. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(15).toNanos();

    /** The time for which a return waits beyond the usual eviction. A client is not evicted while OSDs are down. */
    private static final Duration RETURN_SLACK = Duration.ofMinutes(5);

    private final Rank rank;
    private final RankContext fs;
    private final PeerRank peer;
    private final List<Subtree> subtrees;
    private final boolean isReturn;
    private final long startNanos;
    private final Deque<Inode> busy = new ArrayDeque<>();
    private final Set<Long> directories = new HashSet<>();

    /** The capabilities on the frozen inodes. No new ones are issued. */
    private final List<Cap> caps = new ArrayList<>();

    private int introductions;
    private long nextIntroductionNanos = Long.MIN_VALUE;
    private boolean decided;

    SubtreeExport(Rank rank, PeerRank peer, List<Subtree> subtrees) {
        this.rank = rank;
        this.peer = peer;
        this.subtrees = subtrees;
        fs = rank.fs;
        isReturn = fs.subtrees().self != 0;
        startNanos = fs.nanoTime();
    }

    void start() {
        fs.subtrees().put(subtrees, Subtree.Phase.LEAVING);
        for (Inode inode : rank.migrator.inodesOf(subtrees)) {
            if (inode.attributes().isDirectory()) {
                directories.add(inode.ino);
            }
            busy.add(inode);
            caps.addAll(inode.caps());
            rank.coherence.caps().revokeForExport(inode);
        }
        rank.coherence.leases().revokeAll(directories, this);
        run();
    }

    /** Takes the next step, if it is possible. */
    @Override
    public void run() {
        if (decided) {
            return;
        }
        if (!peer.isReady() || !isReturn && subtrees.stream().anyMatch(subtree -> subtree.isRecalled())) {
            abort();
        } else if (!isReturn && fs.nanoTime() - startNanos > PATIENCE_NANOS) {
            abort();
            rank.migrator.postpone(subtrees);
        } else if (isReturn && isHeldUpForTooLong()) {
            rank.migrator.postponeReturn(busy.getLast());
            abort();
        } else if (CapMigration.awaitIdle(busy, this) && rank.coherence.leases().revokeAll(directories, this)) {
            caps.removeIf(cap -> cap.session.capOn(cap.inode.ino) != cap);
            if (!isReturn && caps.stream().anyMatch(cap -> mayBeOpen(cap) && FsHookRunner.keepsEvents(cap.inode))) {
                abort();
            } else if (haveSessions()) {
                giveUp();
            }
        }
    }

    private boolean isHeldUpForTooLong() {
        return fs.nanoTime() - startNanos
                        > fs.settings().revokeTimeout().plus(RETURN_SLACK).toNanos()
                && !busy.isEmpty()
                && busy.getLast().caps().stream().anyMatch(Cap::isRevoking);
    }

    /**
     * Returns whether a capability moves instead of ending: that of an open file, one by which a client learns the
     * usage of a quota, or one with a flush whose acknowledgement the client may lack. It repeats that flush at the new
     * rank.
     */
    private static boolean moves(Cap cap) {
        return cap.session.isOpen()
                && (mayBeOpen(cap)
                        || cap.inode.attributes().quota().isSet()
                        || cap.session.hasCompletedFlush(cap.lastFlushTid()));
    }

    /** The kernel's client wants nothing for an open file that is idle, and opens a cached one without a request. */
    private static boolean mayBeOpen(Cap cap) {
        return cap.wanted() != 0 || cap.session.isKernel();
    }

    /** Returns whether the clients whose capabilities move have durable sessions at the other rank, or sees to that. */
    private boolean haveSessions() {
        Map<MdsSession, Cap> strangers = new LinkedHashMap<>();
        caps.stream()
                .filter(cap -> moves(cap) && !peer.hasSession(cap.session))
                .forEach(cap -> strangers.put(cap.session, cap));
        caps.stream().filter(cap -> cap.wanted() == 0).forEach(cap -> strangers.replace(cap.session, cap));
        if (strangers.isEmpty() || fs.nanoTime() < nextIntroductionNanos) {
            return strangers.isEmpty();
        }
        if (isReturn && ++introductions > fs.map().sessionTimeoutSeconds()) {
            strangers.keySet().forEach(s -> rank.sessions.evict(s, "which opens no session with rank 0", () -> {}));
        } else {
            // The acknowledgements of flushes go first. A client is not to blame for the time that this takes.
            nextIntroductionNanos = Long.MAX_VALUE;
            fs.journal().sync(() -> {
                nextIntroductionNanos = fs.nanoTime() + 1_000_000_000;
                strangers.values().forEach(this::introduce);
            });
        }
        return false;
    }

    private void introduce(Cap cap) {
        if (!decided && peer.isHeard() && cap.session.capOn(cap.inode.ino) == cap) {
            rank.capMigration.introduce(cap, peer.rank);
            busy.add(cap.inode); // The kernel warns if the other rank's import overtakes this rank's.
        }
    }

    private void abort() {
        decided = true;
        peer.aborted();
        rank.migrator.thaw(subtrees);
    }

    private void giveUp() {
        decided = true;
        List<SubtreeHandover.Claim> claims = caps.stream()
                .filter(SubtreeExport::moves)
                .sorted(Comparator.comparing(cap -> cap.wanted() == 0))
                .limit(MAX_MOVED)
                .map(cap -> new SubtreeHandover.Claim(
                        cap.session.id, cap.inode.ino, cap.id, cap.wanted(), cap.isWritable()))
                .toList();
        caps.forEach(rank.coherence.caps()::forget);
        List<Inode> inodes = rank.migrator.inodesOf(subtrees);
        Set<Long> numbers = new HashSet<>();
        inodes.forEach(inode -> numbers.add(inode.ino));
        List<FileLocks.Held> locks = rank.coherence.locks().removeFiles(numbers).stream()
                .limit(MAX_MOVED)
                .toList();
        if (isReturn) {
            fs.subtrees().remove(subtrees);
            fs.cache().migrated(inodes);
            fs.cache()
                    .migrated(fs.cache()
                            .select(copy -> copy.isCopy() && !fs.subtrees().keepsCopyOf(copy.ino)));
            List.copyOf(fs.damage().all().keySet()).forEach(fs.damage()::clear);
        } else {
            subtrees.forEach(s -> s.setCounted(
                    requireNonNull(fs.cache().cached(s.root)).attributes().tree()));
            fs.subtrees().put(subtrees, Subtree.Phase.AWAY);
            fs.cache().migrated(inodes);
        }
        long number = fs.subtrees().advanceClock(0);
        var handover = new SubtreeHandover(
                number, rank.server.version(), fs.cluster().osdMap().epoch(), subtrees, claims, locks);
        fs.journal().flush(() -> {
            subtrees.forEach(isReturn ? fs.subtrees()::erase : fs.subtrees()::store);
            peer.commit(handover);
        });
    }

    /** Returns whether this rank serves the subtrees no longer. */
    boolean hasGivenUp() {
        return decided;
    }

    /** Handles the other rank's confirmation. The capabilities that it has not replaced end. */
    void confirmed() {
        caps.forEach(cap -> CapMigration.end(cap.session, cap.inode.ino, cap.id));
    }
}
