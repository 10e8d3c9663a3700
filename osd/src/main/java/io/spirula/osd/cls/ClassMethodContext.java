package io.spirula.osd.cls;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.Errno;
import java.time.Instant;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The object on which a class method was called. Changes become part of the client's request: all of the request's
 * changes are applied, or none.
 *
 * <p>{@link #exists}, {@link #size} and {@link #modified} include the changes of earlier operations of the request, and
 * of the method itself. The reads of data, attributes and omap do not: as in Ceph, they return the state before the
 * request. Changes throw {@link ClassMethodException} if the object exceeds a limit of the OSD.
 *
 * <p>Ceph: cls_method_context_t, with the functions cls_cxx_*.
 */
public interface ClassMethodContext {
    EntityId caller();

    EntityAddr callerAddress();

    /** Returns the time of the OSD's wall clock. */
    Instant now();

    RandomGenerator random();

    /** Returns an id that no other call of this method returns for this object. Ceph: cls_cxx_subop_version. */
    String uniqueId();

    /** Returns the version of the object before the client's request. */
    long version();

    /**
     * Aborts the class method if it has exceeded its time limit. A long-running method should call this periodically.
     */
    void checkTime();

    boolean exists();

    /** Returns whether the object existed before the client's request, so that there is something to read. */
    boolean existed();

    long size();

    /** Returns the time of the last change, by the clock of the client that made it. */
    Instant modified();

    /**
     * Returns the sequence number of the object's SnapSet, or 0. The result is empty if neither the object nor a clone
     * of it exists. Ceph: cls_get_snapset_seq.
     */
    OptionalLong snapSequence();

    /** Returns whether a client has a watch on the object. The address type (v1, v2, any) is ignored. */
    boolean isWatchedBy(EntityId client, EntityAddr address);

    /**
     * Reads up to {@code length} bytes, fewer if the object ends before. A length of 0 reads up to the object's end.
     *
     * @throws ClassMethodException with EOPNOTSUPP in an erasure-coded pool
     */
    Bytes read(long offset, long length);

    @Nullable
    Bytes attribute(Bytes name);

    SortedMap<Bytes, Bytes> attributes();

    Bytes omapHeader();

    /**
     * Returns the first omap entries whose keys are greater than {@code after} and start with {@code prefix}: at most
     * {@code max}, or fewer if the OSD's limits for one operation are reached.
     */
    OmapPage omap(Bytes after, Bytes prefix, int max);

    /** Returns the omap entries with the given keys. Missing keys are omitted. */
    SortedMap<Bytes, Bytes> omapValues(Collection<Bytes> keys);

    /** Creates the object if it does not exist. Other writes also create it implicitly. */
    void create();

    /**
     * Removes the object.
     *
     * @throws ClassMethodException with ENOENT if it does not exist
     */
    void remove();

    /** Replaces the object's data. */
    void writeFull(Bytes data);

    void write(long offset, Bytes data);

    void truncate(long size);

    void setAttribute(Bytes name, Bytes value);

    void removeAttribute(Bytes name);

    void setOmap(SortedMap<Bytes, Bytes> pairs);

    void removeOmap(Collection<Bytes> keys);

    /** Removes the omap entries with keys from {@code from} (inclusive) to {@code to} (exclusive). */
    void removeOmapRange(Bytes from, Bytes to);

    void clearOmap();

    void setOmapHeader(Bytes header);

    /**
     * Decodes a value that an object class stored earlier in an xattr, the omap or the data.
     *
     * @throws ClassMethodException with EIO if the value is malformed
     */
    static <T> T stored(Codec<T> codec, Bytes value) {
        try {
            return codec.fromBytes(value);
        } catch (MalformedInput e) {
            throw new ClassMethodException(Errno.EIO);
        }
    }

    /**
     * Charges memory that the class method is about to allocate to the request. The method's input and the data that it
     * reads are charged automatically.
     *
     * @throws ClassMethodException with EMSGSIZE if the request's memory limit is exceeded
     */
    void reserve(long bytes);
}
