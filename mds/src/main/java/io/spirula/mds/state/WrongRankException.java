package io.spirula.mds.state;

/**
 * Thrown when a request needs an inode that belongs to another rank or is migrating. The request has changed nothing so
 * far; it is forwarded, or waits for the migration.
 */
public final class WrongRankException extends RuntimeException {
    /** The value of {@link #rank} if the inode's authoritative rank is unknown. */
    public static final int UNKNOWN = -1;

    private static final long serialVersionUID = 1;

    /** The rank to ask. It is this rank if the inode's subtree is moving. */
    public final int rank;

    private final long subtree;

    /**
     * Creates a redirection to a rank.
     *
     * @param subtree the id of the inode's subtree, or 0 if that is unknown
     */
    WrongRankException(int rank, long subtree) {
        super(null, null, false, false);
        this.rank = rank;
        this.subtree = subtree;
    }

    public static WrongRankException rankZero() {
        return new WrongRankException(0, 0);
    }

    /** Returns whether the inode that caused this exception may lie in a subtree. */
    public boolean mayBeIn(ExportedSubtree candidate) {
        return subtree != 0 ? candidate.id == subtree : rank == UNKNOWN || candidate.rank == rank;
    }
}
