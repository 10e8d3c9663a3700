package io.spirula.mds.state;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Does what {@link Inode#nearest} does for many inodes of a tree that does not change, and visits each directory once.
 */
public final class AncestorSearch {
    private final Predicate<Inode> test;
    private final Map<Inode, @Nullable Inode> known = new HashMap<>();

    public AncestorSearch(Predicate<Inode> test) {
        this.test = test;
    }

    public @Nullable Inode nearest(@Nullable Inode start) {
        Inode end = Inode.nearest(start, at -> known.containsKey(at) || test.test(at));
        Inode found = known.getOrDefault(end, end);
        for (Inode at = start; at != null && at != end; at = at.parent()) {
            if (at.attributes().isDirectory()) {
                known.put(at, found);
            }
        }
        return found;
    }
}
