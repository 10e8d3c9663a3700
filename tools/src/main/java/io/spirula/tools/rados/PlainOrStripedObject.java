package io.spirula.tools.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.ObjectStat;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The object that a {@code rados} command works on: one RADOS object, or with {@code --striper} an object that is
 * striped over many. The methods throw RadosException if they fail.
 */
sealed interface PlainOrStripedObject permits PlainObject, ObjectOfStriper {
    /**
     * Returns the length in bytes of the block to write at an offset: {@code wantedBytes}, rounded up so that the next
     * write is aligned as the pool requires.
     */
    int blockBytes(long offset, int wantedBytes);

    /** Returns the object's size limit in bytes if it is below {@code sizeBytes}. */
    OptionalLong limitBelow(long sizeBytes);

    CompletableFuture<Bytes> read(long offset, int lengthBytes);

    CompletableFuture<Void> write(long offset, Bytes data);

    /** Replaces the object's data, and keeps its attributes. */
    CompletableFuture<Void> writeFull(Bytes data);

    void append(Bytes data);

    void remove();

    ObjectStat stat();

    void truncate(long sizeBytes);

    Bytes xattr(String name);

    Map<Bytes, Bytes> xattrs();

    void setXattr(String name, Bytes value);

    void removeXattr(String name);
}
