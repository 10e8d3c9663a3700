package io.spirula.osd.cls.journal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/**
 * A journal tag, which labels a run of entries, such as those written by one owner of the image. Ceph:
 * cls::journal::Tag.
 *
 * @param kind the tag's class: of each class, only the newest tags are kept
 */
record JournalTag(long id, long kind, Bytes data) {
    /** The tag class with which {@code tag_create} asks to allocate a new class. Ceph: TAG_CLASS_NEW. */
    static final long NEW_KIND = -1;

    static final Codec<JournalTag> CODEC = Codec.struct(
            1,
            1,
            (t, out) -> out.u64(t.id).u64(t.kind).bytes(t.data),
            in -> new JournalTag(in.u64(), in.u64(), in.name()));
}
