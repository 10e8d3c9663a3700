package io.spirula.mds.state;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nearest ancestor that passes a test, as {@link Inode#nearest} does, and remembers the result for each
 * directory. The tree must not change between calls.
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
