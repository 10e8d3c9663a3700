package io.spirula.mds.caps;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Reactor;
import io.spirula.mds.state.Inode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the quiesced directories, below which nothing may change. Clients lose their write caps there, requests for
 * changes wait, and the directory's ancestors cannot be renamed.
 *
 * <p>The MDS finds an inode's ancestors only by its primary link, so it cannot tell whether another hard link lies in a
 * quiesced directory. A quiesce lock therefore covers every hard-linked file in its scope. The scope is the enclosing
 * subvolume, which hard links cannot leave, or else the whole file system.
 *
 * <p>A link that was made across the subvolume's boundary before the directory became a subvolume is not followed.
 */
public final class QuiesceLocks {
    /** The lock that blocks all changes below one quiesced directory. Ceph: quiescelock. */
    public static final class QuiesceLock {
        private final List<Runnable> waiters = new ArrayList<>();
        private final Inode root;
        private final Inode scope;
        private final List<Inode> path = new ArrayList<>();
        private final Runnable violated;
        private boolean isComplete;

        private QuiesceLock(Inode root, Runnable violated) {
            this.root = root;
            this.violated = violated;
            scope = scopeOf(root);
            for (Inode at = root; at != null; at = at.parent()) {
                path.add(at);
            }
        }

        /** Adds a request that is retried when this quiesce lock is released. */
        public void addWaiter(Runnable request) {
            waiters.add(request);
        }

        public void wakeWaiters(Reactor reactor) {
            waiters.forEach(reactor::execute);
        }

        /**
         * Records that all clients have flushed and released their write caps, so that any further change violates the
         * quiesce.
         */
        public void markComplete() {
            isComplete = true;
        }
    }

    private final Map<Inode, Set<QuiesceLock>> byRoot = new HashMap<>();
    private final Map<Inode, Set<QuiesceLock>> byScope = new HashMap<>();
    private final Map<Inode, Set<QuiesceLock>> byAncestor = new HashMap<>();

    /**
     * Returns the subvolume root above a directory, or else the file system's root. All hard links of the directory's
     * files lie below it.
     */
    public static Inode scopeOf(Inode directory) {
        Inode subvolume = directory.subvolume();
        return subvolume != null ? subvolume : requireNonNull(Inode.nearest(directory, at -> at.parent() == null));
    }

    /**
     * Takes a quiesce lock on a directory. This rank must be authoritative for the lock's whole {@linkplain #scopeOf
     * scope}. The caller must then re-evaluate the caps of the inodes that the lock covers.
     *
     * @param violated is called if a client changes an inode although the directory is quiesced
     */
    public QuiesceLock begin(Inode root, Runnable violated) {
        var lock = new QuiesceLock(root, violated);
        root.pin();
        add(byRoot, root, lock);
        add(byScope, lock.scope, lock);
        lock.path.forEach(directory -> add(byAncestor, directory, lock));
        return lock;
    }

    /** Releases a quiesce lock. The caller re-evaluates the caps of the covered inodes and runs the waiters. */
    public void end(QuiesceLock lock) {
        lock.root.unpin();
        remove(byRoot, lock.root, lock);
        remove(byScope, lock.scope, lock);
        lock.path.forEach(directory -> remove(byAncestor, directory, lock));
    }

    private static void add(Map<Inode, Set<QuiesceLock>> index, Inode directory, QuiesceLock lock) {
        index.computeIfAbsent(directory, d -> new LinkedHashSet<>()).add(lock);
    }

    private static void remove(Map<Inode, Set<QuiesceLock>> index, Inode directory, QuiesceLock lock) {
        index.computeIfPresent(directory, (d, locks) -> locks.remove(lock) && locks.isEmpty() ? null : locks);
    }

    public boolean isEmpty() {
        return byRoot.isEmpty();
    }

    /** Returns the quiesce locks that forbid changes of an inode. */
    public Collection<QuiesceLock> of(@Nullable Inode inode) {
        if (inode == null || isEmpty()) {
            return List.of();
        }
        Map<Inode, Set<QuiesceLock>> index = inode.links().size() > 1 ? byScope : byRoot;
        List<QuiesceLock> found = new ArrayList<>(0);
        for (Inode at = inode; at != null; at = at.parent()) {
            found.addAll(index.getOrDefault(at, Set.of()));
        }
        return found;
    }

    /** Returns the quiesce locks on a directory and on the directories below it. */
    public Collection<QuiesceLock> within(@Nullable Inode directory) {
        return byAncestor.getOrDefault(directory, Set.of());
    }

    /** Returns whether a directory's tree overlaps the scope of a quiesce lock, so that it must not be exported. */
    public boolean overlap(Inode directory) {
        return byAncestor.containsKey(directory) || Inode.nearest(directory, byScope::containsKey) != null;
    }

    /**
     * Applies a cap flush, which cannot be refused or delayed. If the flush changes a quiesced inode, reports a
     * violation of its quiesce locks.
     */
    void watch(Inode inode, Runnable flush) {
        Collection<QuiesceLock> covering = of(inode);
        Bytes before = covering.isEmpty() ? null : attributesOf(inode);
        flush.run();
        if (before != null && !before.equals(attributesOf(inode))) {
            covering.stream().filter(lock -> lock.isComplete).forEach(lock -> lock.violated.run());
        }
    }

    private static Bytes attributesOf(Inode inode) {
        Encoder out = new Encoder();
        inode.attributes().encode(out, true);
        return out.toBytes();
    }
}
