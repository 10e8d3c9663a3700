package io.spirula.common.encoding;

/** The content of {@link Bytes} that is copied to an array of its own only if somebody needs one. */
abstract sealed class IndirectBytes permits LentBuffer, ScatteredBytes {
    /** Returns the content in one array, which is the same for each call. */
    abstract byte[] toArray();

    /** Changes the number of users of the {@linkplain LentBuffer lent buffers} that have the content. */
    abstract void addUsers(int count);
}
