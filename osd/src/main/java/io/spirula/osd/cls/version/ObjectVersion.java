package io.spirula.osd.cls.version;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/**
 * A version number, and a text that distinguishes the versions of successive objects with one name. Ceph: obj_version.
 */
record ObjectVersion(long number, Bytes tag) {
    static final ObjectVersion NONE = new ObjectVersion(0, Bytes.EMPTY);

    static final Codec<ObjectVersion> CODEC = Codec.struct(
            1, 1, (v, out) -> out.u64(v.number).bytes(v.tag), in -> new ObjectVersion(in.u64(), in.name()));
}
