package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.ArrayList;
import java.util.List;

/**
 * A page of a directory's entries or snapshots, in the extra bytes of a {@link ClientReply}.
 *
 * @param flags this record's constants. Ceph: CEPH_READDIR_*
 */
public record ReaddirPage(DirStat directory, int flags, List<Entry> entries) {
    /** Set in the last page of a readdir reply. */
    public static final int END = 1;

    /** Set if one readdir reply contains all entries of the directory. */
    public static final int COMPLETE = 1 << 8;

    /** Set if the entries are ordered by the hashes of their names, so that a readdir request may start at a hash. */
    public static final int HASH_ORDER = 1 << 9 | 1 << 10;

    public static final Codec<ReaddirPage> CODEC = Codec.of(ReaddirPage::encode, ReaddirPage::decode);

    public record Entry(Bytes name, LeaseStat lease, InodeStat inode) {}

    public boolean isEnd() {
        return (flags & END) != 0;
    }

    private void encode(Encoder out) {
        out.put(DirStat.CODEC, directory).u32(entries.size()).u16(flags);
        entries.forEach(e -> out.bytes(e.name).put(LeaseStat.CODEC, e.lease).put(InodeStat.CODEC, e.inode));
    }

    private static ReaddirPage decode(Decoder in) {
        DirStat directory = in.get(DirStat.CODEC);
        int count = in.count(16);
        int flags = in.u16();
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(new Entry(in.name(), in.get(LeaseStat.CODEC), in.get(InodeStat.CODEC)));
        }
        return new ReaddirPage(directory, flags, entries);
    }
}
