package io.spirula.mds.caps;

import io.spirula.common.message.cephfs.FileLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The advisory locks of one kind on one file. */
final class FileLockTable {
    private final List<FileLock> held = new ArrayList<>();

    /** Returns a lock of another owner that conflicts with {@code wanted}, or null. */
    @Nullable
    FileLock conflict(FileLock wanted) {
        return held.stream()
                .filter(lock -> !sameOwner(lock, wanted) && overlap(lock, wanted))
                .filter(lock -> lock.type() == FileLock.EXCLUSIVE || wanted.type() == FileLock.EXCLUSIVE)
                .findFirst()
                .orElse(null);
    }

    /**
     * Locks or unlocks a byte range. The change replaces the same owner's locks within the range, and is merged with
     * that owner's adjacent locks of the same type.
     */
    void set(FileLock change) {
        long start = change.start();
        long end = end(change);
        Predicate<FileLock> touches =
                lock -> sameOwner(lock, change) && lock.start() <= end(change) && change.start() <= end(lock);
        List<FileLock> touched = held.stream().filter(touches).toList();
        held.removeIf(touches);
        for (FileLock lock : touched) {
            if (lock.type() == change.type()) {
                start = Math.min(start, lock.start());
                end = Math.max(end, end(lock));
            } else {
                add(lock, lock.start(), change.start());
                add(lock, end(change), end(lock));
            }
        }
        if (change.type() != FileLock.UNLOCK) {
            add(change, start, end);
        }
    }

    /** Adds a lock that a client or another rank reports, in constant time. Adjacent locks are already merged. */
    void restore(FileLock lock) {
        held.add(lock);
    }

    /**
     * Returns whether changing a byte range would split one of the same owner's locks in two, because the range lies
     * strictly inside it.
     */
    boolean isSplitBy(FileLock change) {
        return held.stream()
                .anyMatch(lock -> sameOwner(lock, change) && lock.start() < change.start() && end(change) < end(lock));
    }

    static boolean overlap(FileLock a, FileLock b) {
        return a.start() < end(b) && b.start() < end(a);
    }

    private void add(FileLock like, long start, long end) {
        if (start < end) {
            long length = end == Long.MAX_VALUE ? 0 : end - start;
            held.add(new FileLock(start, length, like.client(), like.owner(), like.pid(), like.type()));
        }
    }

    /** Removes all locks of some clients, and returns whether they had any. */
    boolean removeClients(Set<Long> clients) {
        return held.removeIf(lock -> clients.contains(lock.client()));
    }

    List<FileLock> all() {
        return List.copyOf(held);
    }

    int size() {
        return held.size();
    }

    /** Returns whether two locks have the same owner. Ceph: ceph_filelock_owner_equal. */
    static boolean sameOwner(FileLock a, FileLock b) {
        // An owner with the highest bit is unique by itself; old clients need the process, too.
        return a.client() == b.client() && a.owner() == b.owner() && (a.owner() < 0 || a.pid() == b.pid());
    }

    private static long end(FileLock lock) {
        long end = lock.start() + lock.length();
        return lock.length() <= 0 || end < 0 ? Long.MAX_VALUE : end;
    }
}
