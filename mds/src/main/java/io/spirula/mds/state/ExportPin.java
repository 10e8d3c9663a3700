package io.spirula.mds.state;

import org.jspecify.annotations.Nullable;

/**
 * An export pin that is in effect: it assigns a directory to a rank above 0.
 *
 * @param spread for a distributed pin on the parent, the number of ranks over which the children are spread; 0 if the
 *     directory's own {@code ceph.dir.pin} names the rank
 */
public record ExportPin(Inode directory, int rank, int spread) {
    public static final String FIXED = "ceph.dir.pin";
    public static final String DISTRIBUTED = FIXED + ".distributed";

    /** Returns the topmost pin from an inode upwards, or null. A pin to a rank that does not exist has no effect. */
    public static @Nullable ExportPin above(Inode inode, int ranks) {
        ExportPin topmost = null;
        for (Inode at = inode; at.parent() != null; at = at.parent()) {
            int rank = fixedRank(at);
            boolean distributed = rank < 0
                    && at.attributes().isDirectory()
                    && at.parent().attributes().policies().containsKey(DISTRIBUTED);
            if (distributed) {
                rank = (int) ((at.ino * 0x9e3779b97f4a7c15L >>> 32) * ranks >>> 32);
            }
            if (0 < rank && rank < ranks) {
                topmost = new ExportPin(at, rank, distributed ? ranks : 0);
            }
        }
        return topmost;
    }

    /** Returns the rank in a directory's {@code ceph.dir.pin}, or a negative number if it has none. */
    public static int fixedRank(Inode directory) {
        String rank = directory.attributes().policies().get(FIXED);
        return rank == null ? -1 : Integer.parseInt(rank);
    }
}
