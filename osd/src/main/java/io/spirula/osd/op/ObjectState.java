package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.ObjectInfo.AllocHint;
import io.spirula.common.pg.ObjectInfo.Watcher;
import io.spirula.common.pg.ReqId;
import io.spirula.common.pg.WatchInfo;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.LostStripes;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** An object's metadata, which operations change while they run. Ceph: ObjectState, with its object_info_t. */
final class ObjectState implements Cloneable {
    /** A little more than the usual length in bytes of an encoded state, without the object's name. */
    static final int ENCODED_BYTES = 296;

    boolean exists;
    /**
     * Whether the object was deleted, but is still in the store, because its clones need its snap set. Ceph:
     * FLAG_WHITEOUT.
     */
    boolean whiteout;

    long size;
    EVersion version = EVersion.ZERO;
    EVersion priorVersion = EVersion.ZERO;
    long userVersion;
    ReqId lastReqid = ReqId.NONE;
    Instant mtime = Instant.EPOCH;
    Instant localMtime = Instant.EPOCH;
    int flags;
    long truncateSeq;
    long truncateSize;
    int dataDigest;
    int omapDigest;
    AllocHint allocationHint = AllocHint.NONE;
    LostStripes lost = LostStripes.NONE;
    /**
     * The object's watchers. The map is copied on write and otherwise shared between states, because an object may have
     * thousands of watchers.
     */
    SortedMap<Watcher, WatchInfo> watchers = Collections.emptySortedMap();

    static ObjectState absent() {
        return new ObjectState();
    }

    /** Returns an independent copy. All fields have values that are never modified. */
    ObjectState copy() {
        try {
            return (ObjectState) clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    void addWatcher(Watcher key, WatchInfo watch) {
        TreeMap<Watcher, WatchInfo> more = new TreeMap<>(watchers);
        more.put(key, watch);
        watchers = more;
    }

    /** Removes a watcher. Returns false if there is none with this key. */
    boolean removeWatcher(Watcher key) {
        if (!watchers.containsKey(key)) {
            return false;
        }
        TreeMap<Watcher, WatchInfo> rest = new TreeMap<>(watchers);
        rest.remove(key);
        watchers = rest;
        return true;
    }

    /** Returns the state of a new clone of this object. It has no watchers. Ceph: object_info_t::copy_user_bits. */
    ObjectState copyForClone() {
        ObjectState c = copy();
        c.watchers = Collections.emptySortedMap();
        c.allocationHint = AllocHint.NONE;
        return c;
    }

    /**
     * Marks the object as existing, and clears its digests, which are set with its data. Ceph:
     * object_info_t::new_object.
     */
    void becomeNew() {
        exists = true;
        whiteout = false;
        clearDataDigest();
        clearOmapDigest();
    }

    /**
     * Resets the state because an op has removed the object. The version is kept, in case a later op of the same
     * request creates the object again.
     */
    void becomeAbsent() {
        exists = false;
        size = 0;
        flags = 0;
        truncateSeq = 0;
        truncateSize = 0;
        dataDigest = 0;
        omapDigest = 0;
        allocationHint = AllocHint.NONE;
        lost = LostStripes.NONE;
        watchers = Collections.emptySortedMap();
    }

    /**
     * Copies the size, the digests, the lost stripes and the omap flag from another object, whose contents replace this
     * object's in a rollback.
     */
    void takeContents(ObjectState other) {
        lost = other.lost;
        int described = ObjectInfo.FLAG_DATA_DIGEST | ObjectInfo.FLAG_OMAP_DIGEST | ObjectInfo.FLAG_OMAP;
        flags = flags & ~described | other.flags & described;
        dataDigest = other.dataDigest;
        omapDigest = other.omapDigest;
        size = other.size;
    }

    /** Returns whether the object has changed since it was last marked as clean. Only cache tiers use this. */
    boolean isDirty() {
        return (flags & ObjectInfo.FLAG_DIRTY) != 0;
    }

    void setDirty(boolean dirty) {
        flags = dirty ? flags | ObjectInfo.FLAG_DIRTY : flags & ~ObjectInfo.FLAG_DIRTY;
    }

    /** Notes that none of the old data remains in a range. Must be called before the size changes. */
    void dataReplaced(long offset, long length) {
        lost = lost.afterReplacing(offset, length, size);
    }

    boolean hasDataDigest() {
        return (flags & ObjectInfo.FLAG_DATA_DIGEST) != 0;
    }

    void setDataDigest(int digest) {
        dataDigest = digest;
        flags |= ObjectInfo.FLAG_DATA_DIGEST;
    }

    void clearDataDigest() {
        dataDigest = -1;
        flags &= ~ObjectInfo.FLAG_DATA_DIGEST;
    }

    boolean hasOmap() {
        return (flags & ObjectInfo.FLAG_OMAP) != 0;
    }

    void omapChanged() {
        flags |= ObjectInfo.FLAG_OMAP;
        clearOmapDigest();
    }

    void omapCleared() {
        flags &= ~ObjectInfo.FLAG_OMAP;
        clearOmapDigest();
    }

    boolean hasOmapDigest() {
        return (flags & ObjectInfo.FLAG_OMAP_DIGEST) != 0;
    }

    void setOmapDigest(int digest) {
        omapDigest = digest;
        flags |= ObjectInfo.FLAG_OMAP_DIGEST;
    }

    void clearOmapDigest() {
        omapDigest = -1;
        flags &= ~ObjectInfo.FLAG_OMAP_DIGEST;
    }

    /** Encodes the state as Ceph's object_info_t. */
    Bytes encode(ObjectId id) {
        Encoder out = new Encoder(ENCODED_BYTES + id.nameBytes());
        encode(id, out);
        return out.toBytes();
    }

    void encode(ObjectId id, Encoder out) {
        ObjectInfo info = new ObjectInfo(
                id,
                version,
                priorVersion,
                lastReqid,
                userVersion,
                size,
                mtime,
                localMtime,
                flags | (whiteout ? ObjectInfo.FLAG_WHITEOUT : 0) | (lost.isEmpty() ? 0 : ObjectInfo.FLAG_LOST),
                truncateSeq,
                truncateSize,
                watchers,
                dataDigest,
                omapDigest,
                allocationHint,
                lost.encoded());
        out.put(ObjectInfo.CODEC, info);
    }

    /**
     * Decodes the state from Ceph's object_info_t.
     *
     * @throws io.spirula.common.encoding.MalformedInput if that fails
     */
    static ObjectState decode(Bytes encoded) {
        return of(ObjectInfo.CODEC.fromBytes(encoded));
    }

    static ObjectState of(ObjectInfo info) {
        ObjectState s = new ObjectState();
        s.whiteout = info.hasFlag(ObjectInfo.FLAG_WHITEOUT);
        s.exists = !s.whiteout;
        s.size = info.size();
        s.version = info.version();
        s.priorVersion = info.priorVersion();
        s.userVersion = info.userVersion();
        s.lastReqid = info.lastReqId();
        s.mtime = info.mtime();
        s.localMtime = info.localMtime();
        s.flags = info.flags() & ~(ObjectInfo.FLAG_WHITEOUT | ObjectInfo.FLAG_LOST);
        s.lost = LostStripes.of(info);
        s.truncateSeq = info.truncateSequence();
        s.truncateSize = info.truncateSize();
        s.dataDigest = info.dataDigest();
        s.omapDigest = info.omapDigest();
        s.allocationHint = info.allocHint();
        if (!info.watchers().isEmpty()) {
            s.watchers = new TreeMap<>(info.watchers());
        }
        return s;
    }
}
