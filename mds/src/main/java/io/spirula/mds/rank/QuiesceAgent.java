package io.spirula.mds.rank;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CapIssuer;
import io.spirula.mds.caps.QuiesceLocks;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.RetryException;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.state.WrongRankException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Quiesces directories on rank 0. For each one it resolves the path, recalls the subtrees around and below it, takes a
 * {@linkplain QuiesceLocks quiesce lock}, and waits until the clients have flushed and released their write caps. The
 * subtrees stay with rank 0 until the lock is released, so no other rank takes part. Ceph: QuiesceAgent.
 */
final class QuiesceAgent {
    private final class QuiesceRoot implements Runnable {
        final String path;

        /** The inodes below the quiesce root that may still have write caps or a pending operation in the data pool. */
        final Deque<Long> busy = new ArrayDeque<>();

        QuiesceState state = QuiesceState.QUIESCING;
        QuiesceLocks.@Nullable QuiesceLock lock;

        /**
         * Whether this quiesce root waits for an inode to be read or for caps to be released, after which {@link #run}
         * is called.
         */
        boolean isWaiting;

        QuiesceRoot(String path) {
            this.path = path;
        }

        @Override
        public void run() {
            isWaiting = false;
            stepLater();
        }

        void fail() {
            state = QuiesceState.FAILED;
            stepLater();
        }
    }

    private final InodeCache cache;
    private final SubtreeMap subtrees;
    private final Reactor reactor;
    private final CapIssuer caps;
    private final Runnable progressed;
    private final SortedMap<String, QuiesceRoot> roots = new TreeMap<>();
    private boolean isScheduled;
    private boolean awaitsSubtrees;

    /**
     * Creates the agent.
     *
     * @param progressed is called in a task of its own when the quiesce state of a path may have changed
     */
    QuiesceAgent(InodeCache cache, SubtreeMap subtrees, Reactor reactor, CapIssuer caps, Runnable progressed) {
        this.cache = cache;
        this.subtrees = subtrees;
        this.reactor = reactor;
        this.caps = caps;
        this.progressed = progressed;
    }

    /** Returns the quiesce state of a path: QUIESCING, QUIESCED or FAILED. */
    QuiesceState stateOf(String path) {
        QuiesceRoot root = roots.get(path);
        return root == null ? QuiesceState.QUIESCING : root.state;
    }

    /**
     * Returns whether a quiesce prevents the export of a directory. No directory may be exported while a quiesce root
     * is still being resolved.
     */
    boolean keeps(Inode directory) {
        return caps.quiesceLocks().overlap(directory) || roots.values().stream().anyMatch(root -> root.lock == null);
    }

    /** Starts quiescing the given paths, unless that has begun, and releases the quiesce locks of all other paths. */
    void quiesceOnly(Set<String> paths) {
        boolean hasEnded = false;
        for (QuiesceRoot root : List.copyOf(roots.values())) {
            if (!paths.contains(root.path)) {
                roots.remove(root.path);
                if (root.lock != null) {
                    caps.quiesceLocks().end(root.lock);
                    root.lock.wakeWaiters(reactor);
                    hasEnded = true;
                }
            }
        }
        if (hasEnded) {
            cache.select(QuiesceAgent::hasWaitingWriter).forEach(caps::reevaluate);
        }
        for (String path : paths) {
            if (roots.putIfAbsent(path, new QuiesceRoot(path)) == null) {
                stepLater();
            }
        }
    }

    private static boolean hasWaitingWriter(Inode inode) {
        return !inode.caps().isEmpty()
                && inode.caps().stream().anyMatch(cap -> (cap.wanted() & ~cap.issued() & CapBits.FILE_WRITE) != 0);
    }

    private static boolean isBusy(Inode inode) {
        return inode.mustWaitForData()
                || !inode.caps().isEmpty()
                        && inode.caps().stream().anyMatch(cap -> (cap.held() & CapBits.ANY_WRITE) != 0);
    }

    private void stepLater() {
        if (!isScheduled) {
            isScheduled = true;
            reactor.execute(this::step);
        }
    }

    private void step() {
        isScheduled = false;
        Map<QuiesceLocks.QuiesceLock, QuiesceRoot> begun = new HashMap<>();
        for (QuiesceRoot root : roots.values()) {
            Inode directory = root.lock == null && isDue(root) ? locate(root) : null;
            if (directory != null) {
                root.lock = caps.quiesceLocks().begin(directory, root::fail);
                begun.put(root.lock, root);
            }
        }
        if (!begun.isEmpty()) {
            cache.select(QuiesceAgent::isBusy).forEach(inode -> revoke(inode, begun));
        }
        for (QuiesceRoot root : roots.values()) {
            if (root.lock != null && isDue(root)) {
                drain(root, root.lock);
            }
        }
        progressed.run();
    }

    private static boolean isDue(QuiesceRoot root) {
        return root.state == QuiesceState.QUIESCING && !root.isWaiting;
    }

    /**
     * Resolves the path of a directory to quiesce, and recalls the subtrees that its quiesce lock would cover to rank
     * 0. Returns the directory, or null if the path is invalid or a read or recall is pending.
     */
    private @Nullable Inode locate(QuiesceRoot root) {
        try {
            Inode at = cache.get(FilePath.ROOT_INO, root);
            for (Bytes name : FilePath.of(0, root.path.substring(1)).components()) {
                long ino = cache.directories().find(at, name, InodeStat.HEAD, root);
                ErrnoException.unless(ino != 0, Errno.ENOENT);
                if (recall(subtree -> subtree.root == ino)) {
                    return null;
                }
                at = cache.get(ino, root);
                ErrnoException.unless(at.attributes().isDirectory(), Errno.ENOTDIR);
            }
            long scope = QuiesceLocks.scopeOf(at).ino;
            return recall(subtree -> subtree.isIn(scope)) ? null : at;
        } catch (RetryException e) {
            root.isWaiting = true;
        } catch (WrongRankException e) {
            root.state = recall(e::mayBeIn) ? root.state : QuiesceState.FAILED;
        } catch (ErrnoException e) {
            root.state = QuiesceState.FAILED;
        }
        return null;
    }

    /** Recalls the matching subtrees to rank 0, and returns whether any of them is still exported. */
    private boolean recall(Predicate<ExportedSubtree> which) {
        boolean any = subtrees.recall(which, "a quiesce set");
        if (any && !awaitsSubtrees) {
            awaitsSubtrees = true;
            subtrees.await(() -> {
                awaitsSubtrees = false;
                stepLater();
            });
        }
        return any;
    }

    private void revoke(Inode inode, Map<QuiesceLocks.QuiesceLock, QuiesceRoot> begun) {
        boolean isCovered = false;
        for (QuiesceLocks.QuiesceLock lock : caps.quiesceLocks().of(inode)) {
            QuiesceRoot root = begun.get(lock);
            if (root != null) {
                root.busy.add(inode.ino);
                isCovered = true;
            }
        }
        if (isCovered) {
            caps.reevaluate(inode);
        }
    }

    private void drain(QuiesceRoot root, QuiesceLocks.QuiesceLock lock) {
        try {
            for (; !root.busy.isEmpty(); root.busy.removeFirst()) {
                Inode inode = cache.get(root.busy.getFirst(), root);
                if (isBusy(inode)) {
                    root.isWaiting = true;
                    inode.addWaiter(root);
                    caps.purgeQueue().examine(inode);
                    return;
                }
            }
            lock.markComplete();
            root.state = QuiesceState.QUIESCED;
        } catch (RetryException e) {
            root.isWaiting = true;
        } catch (ErrnoException | WrongRankException e) {
            root.state = QuiesceState.FAILED; // A paused inode cannot be deleted or leave, so this is damage.
        }
    }
}
