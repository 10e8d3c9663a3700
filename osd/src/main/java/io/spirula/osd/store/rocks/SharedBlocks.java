package io.spirula.osd.store.rocks;

import io.spirula.osd.store.disk.Slots;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the objects that use each set of shared blocks in the database. When an object is cloned, its blocks there
 * become a set that the object and the clone share. Nobody writes to it any more. A set is deleted when no object uses
 * it. Like the references to {@link Slots}, the counts are not stored: each start counts them again.
 */
final class SharedBlocks {
    /** @param words the blocks that the set has, or may have, as in the table of chunks of an {@link Onode} */
    private record Users(int count, int[] words) {}

    private final Map<Long, Users> sets = new HashMap<>();

    /**
     * Adds an object that uses a set.
     *
     * @param words the blocks that it uses
     */
    void add(long set, int[] words) {
        sets.merge(set, new Users(1, words), (old, one) -> new Users(old.count + 1, union(old.words, words)));
    }

    private static int[] union(int[] one, int[] other) {
        int[] all = Arrays.copyOf(one, Math.max(one.length, other.length));
        for (int i = 0; i < other.length; i++) {
            all[i] |= other[i];
        }
        return Arrays.equals(all, one) ? one : all;
    }

    /** Removes an object from the users of a set. Returns whether it was the last one. */
    boolean remove(long set) {
        Users users = sets.get(set);
        if (users == null || users.count == 1) {
            sets.remove(set);
            return true;
        }
        sets.put(set, new Users(users.count - 1, users.words));
        return false;
    }

    /**
     * Returns the blocks of a set that its only user does not use, or null if there are none or the set has other
     * users. They are the caller's to delete: later calls do not return them again.
     */
    int @Nullable [] takeUnused(long set, int[] used) {
        Users users = sets.get(set);
        if (users == null || users.count > 1 || Arrays.equals(users.words, used)) {
            return null;
        }
        sets.put(set, new Users(1, used));
        int[] unused = users.words.clone();
        for (int i = 0; i < used.length && i < unused.length; i++) {
            unused[i] &= ~used[i];
        }
        return unused;
    }
}
