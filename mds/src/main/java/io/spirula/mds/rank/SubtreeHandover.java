package io.spirula.mds.rank;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.mds.caps.FileLocks;
import io.spirula.mds.state.Subtree;
import java.util.List;

/**
 * The journal record that commits the export of subtrees to another rank. It carries the state that is not stored in
 * the metadata pool: caps and file locks. The exporter resends it until the importer has confirmed it.
 *
 * @param number identifies the export; the exporter's Lamport clock
 * @param version the newest inode version that clients have got
 * @param osdMapEpoch an OSD map that blocklists the clients which the exporter has evicted
 */
record SubtreeHandover(
        long number,
        long version,
        int osdMapEpoch,
        List<Subtree> subtrees,
        List<ExportedCap> claims,
        List<FileLocks.InodeLock> locks) {
    static final Codec<SubtreeHandover> CODEC = Codec.struct(1, 1, SubtreeHandover::encode, SubtreeHandover::decode);

    /** A capability that moves with its inode. */
    record ExportedCap(long client, long ino, long capId, int wanted, boolean writable) {}

    private void encode(Encoder out) {
        out.u64(number).u64(version).u32(osdMapEpoch).list(subtrees, Subtree.CODEC::encode);
        out.list(
                claims,
                (c, o) -> o.u64(c.client).u64(c.ino).u64(c.capId).u32(c.wanted).bool(c.writable));
        out.list(locks, (l, o) -> o.u64(l.ino()).u32(l.rule()).put(FileLock.CODEC, l.lock()));
    }

    private static SubtreeHandover decode(Decoder in) {
        return new SubtreeHandover(
                in.u64(),
                in.u64(),
                in.i32(),
                in.list(Subtree.CODEC::decode),
                in.list(29, d -> new ExportedCap(d.u64(), d.u64(), d.u64(), d.i32(), d.bool())),
                in.list(53, d -> new FileLocks.InodeLock(d.u64(), d.i32(), d.get(FileLock.CODEC))));
    }
}
