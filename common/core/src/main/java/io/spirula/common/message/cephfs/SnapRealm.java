package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The snapshots that apply to a subtree, as a client sees them. A client adds those of the parent realm from
 * {@code parentSince} on. Ceph: SnapRealmInfo.
 *
 * @param parent the inode of the parent realm, or 0
 * @param seq a number that grows with each change of the realm
 * @param snaps the realm's own snapshots, the newest first
 * @param priorParentSnaps the snapshots of earlier parents, the newest first
 */
public record SnapRealm(
        long ino,
        long created,
        long parent,
        long parentSince,
        long seq,
        List<Long> snaps,
        List<Long> priorParentSnaps) {
    /** Encodes a realm and its ancestors, in this order. */
    public static final Codec<List<SnapRealm>> TRACE =
            Codec.of((realms, out) -> realms.forEach(realm -> realm.encode(out)), SnapRealm::decodeAll);

    /**
     * Encodes a snap trace for a client with {@link ClientSession#NEW_SNAPREALM_INFO}. Ceph: SnapRealmInfoNew.
     *
     * @param modified the mtime and ctime of {@code .snap}; in nanoseconds, it is also its change attribute
     */
    public static Bytes datedTrace(List<SnapRealm> realms, Instant modified) {
        long changeAttr = modified.getEpochSecond() * 1_000_000_000 + modified.getNano();
        var trace = new Encoder();
        for (SnapRealm realm : realms) {
            trace.struct(1, 1, out -> {
                realm.encode(out);
                out.time(modified).u64(changeAttr);
            });
        }
        return trace.toBytes();
    }

    private void encode(Encoder out) {
        out.u64(ino)
                .u64(created)
                .u64(parent)
                .u64(parentSince)
                .u64(seq)
                .u32(snaps.size())
                .u32(priorParentSnaps.size());
        snaps.forEach(out::u64);
        priorParentSnaps.forEach(out::u64);
    }

    private static List<SnapRealm> decodeAll(Decoder in) {
        List<SnapRealm> realms = new ArrayList<>();
        while (in.hasRemaining()) {
            Decoder head = new Decoder(in.raw(40));
            int own = in.count(8);
            int prior = in.count(8);
            realms.add(new SnapRealm(
                    head.u64(), head.u64(), head.u64(), head.u64(), head.u64(), ids(in, own), ids(in, prior)));
        }
        return realms;
    }

    static List<Long> ids(Decoder in, int count) {
        return Stream.generate(in::u64).limit(count).toList();
    }
}
