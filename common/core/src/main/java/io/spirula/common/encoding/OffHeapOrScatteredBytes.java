package io.spirula.common.encoding;

import org.jspecify.annotations.Nullable;

/**
 * The content of {@link Bytes} that is not in one heap array, but off-heap or scattered. It is copied to an array on
 * demand.
 */
abstract sealed class OffHeapOrScatteredBytes permits PooledBuffer, ScatteredBytes {
    /** Returns the content in one array, which is the same for each call. */
    abstract byte[] toArray();

    /**
     * Adds {@code count}, which may be negative, to the reference count of each {@linkplain PooledBuffer pooled buffer}
     * that backs this content.
     */
    abstract void addUsers(int count);

    /**
     * Returns a range of the content as a {@linkplain PooledBuffer#lend loan}, with its checksums if they are known.
     */
    abstract Bytes share(int from, int length, int @Nullable [] sums);
}
