package io.spirula.mds.rank;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.mds.caps.FileLocks;
import io.spirula.mds.state.ExportedSubtree;
import java.util.List;

/**
 * The journal record that commits the export of subtrees to another rank. It carries the state that is not stored in
 * the metadata pool: caps and file locks. The exporter resends it until the importer has confirmed it.
 *
 * @param number identifies the export; the exporter's Lamport clock
 * @param version the newest inode version that clients have got
 * @param osdMapEpoch an OSD map that blocklists the clients which the exporter has evicted
 */
record SubtreeExportRecord(
        long number,
        long version,
        int osdMapEpoch,
        List<ExportedSubtree> subtrees,
        List<ExportedCap> claims,
        List<FileLocks.FileLockOnInode> locks) {
    static final Codec<SubtreeExportRecord> CODEC =
            Codec.struct(1, 1, SubtreeExportRecord::encode, SubtreeExportRecord::decode);

    /** A capability that moves with its inode. */
    record ExportedCap(long client, long ino, long capId, int wanted, boolean writable) {}

    private void encode(Encoder out) {
        out.u64(number).u64(version).u32(osdMapEpoch).list(subtrees, ExportedSubtree.CODEC::encode);
        out.list(
                claims,
                (c, o) -> o.u64(c.client).u64(c.ino).u64(c.capId).u32(c.wanted).bool(c.writable));
        out.list(locks, (l, o) -> o.u64(l.ino()).u32(l.rule()).put(FileLock.CODEC, l.lock()));
    }

    private static SubtreeExportRecord decode(Decoder in) {
        return new SubtreeExportRecord(
                in.u64(),
                in.u64(),
                in.i32(),
                in.list(ExportedSubtree.CODEC::decode),
                in.list(29, d -> new ExportedCap(d.u64(), d.u64(), d.u64(), d.i32(), d.bool())),
                in.list(53, d -> new FileLocks.FileLockOnInode(d.u64(), d.i32(), d.get(FileLock.CODEC))));
    }
}
