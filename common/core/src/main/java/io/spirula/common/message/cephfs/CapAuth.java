package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.List;

/**
 * A rule by which a client of a file system checks the writes that need no request. The client follows the last rule
 * that matches the user and the path, and permits the write if none does. Ceph: MDSCapAuth, Client::mds_check_access.
 *
 * @param uid the only user, or -1 for all
 * @param gids the groups of which that user needs one; empty for any
 * @param path the only tree, without a leading slash; empty for all
 */
public record CapAuth(long uid, List<Long> gids, Bytes path, Writers writers) {
    /** Writes rules that hold in every file system and permit reads. Reading skips these two fields. */
    public static final Codec<CapAuth> CODEC = Codec.struct(1, 1, CapAuth::encode, CapAuth::decode);

    /** The users who may write, among those that a rule matches. */
    public enum Writers {
        NOBODY,
        ALL_BUT_ROOT,
        ALL
    }

    private void encode(Encoder out) {
        out.struct(1, 1, match -> {
            match.u64(uid).list(gids, (gid, o) -> o.u32(gid));
            match.bytes(path).string("").bool(writers == Writers.ALL_BUT_ROOT);
        });
        out.bool(true).bool(writers != Writers.NOBODY);
    }

    private static CapAuth decode(Decoder in) {
        CapAuth match = in.struct(1, (fields, version) -> {
            long uid = fields.u64();
            List<Long> gids = fields.list(Decoder::u32);
            Bytes path = fields.bytes();
            fields.string();
            return new CapAuth(uid, gids, path, fields.bool() ? Writers.ALL_BUT_ROOT : Writers.ALL);
        });
        return in.skip(1).bool() ? match : new CapAuth(match.uid, match.gids, match.path, Writers.NOBODY);
    }
}
