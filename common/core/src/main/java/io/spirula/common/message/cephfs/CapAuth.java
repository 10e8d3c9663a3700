package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.List;

/**
 * An MDS capability rule that a CephFS client enforces itself, for writes that need no MDS request. The client applies
 * the last rule that matches the user and the path, and permits the write if none matches. Ceph: MDSCapAuth,
 * Client::mds_check_access.
 *
 * @param uid the user that the rule matches, or -1 for all
 * @param gids the POSIX groups of which that user needs one; empty for any
 * @param path the subtree that the rule matches, without a leading slash; empty for all
 */
public record CapAuth(long uid, List<Long> gids, Bytes path, AllowedWriters writers) {
    /** Encodes every rule with an empty file system name and with read access. Decoding skips these two fields. */
    public static final Codec<CapAuth> CODEC = Codec.struct(1, 1, CapAuth::encode, CapAuth::decode);

    /** The users that a rule allows to write, among the users that it matches. {@code ALL_BUT_ROOT} is root_squash. */
    public enum AllowedWriters {
        NOBODY,
        ALL_BUT_ROOT,
        ALL
    }

    private void encode(Encoder out) {
        out.struct(1, 1, match -> {
            match.u64(uid).list(gids, (gid, o) -> o.u32(gid));
            match.bytes(path).string("").bool(writers == AllowedWriters.ALL_BUT_ROOT);
        });
        out.bool(true).bool(writers != AllowedWriters.NOBODY);
    }

    private static CapAuth decode(Decoder in) {
        CapAuth match = in.struct(1, (fields, version) -> {
            long uid = fields.u64();
            List<Long> gids = fields.list(Decoder::u32);
            Bytes path = fields.bytes();
            fields.string();
            return new CapAuth(uid, gids, path, fields.bool() ? AllowedWriters.ALL_BUT_ROOT : AllowedWriters.ALL);
        });
        return in.skip(1).bool() ? match : new CapAuth(match.uid, match.gids, match.path, AllowedWriters.NOBODY);
    }
}
