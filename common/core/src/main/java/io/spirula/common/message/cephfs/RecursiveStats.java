package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Codec;
import java.time.Instant;

/**
 * The recursive statistics of a directory tree. A directory counts itself. Ceph: nest_info_t.
 *
 * @param ctime the newest change in the tree
 */
public record RecursiveStats(long bytes, long files, long directories, long snapshots, Instant ctime) {
    public static final RecursiveStats ZERO = new RecursiveStats(0, 0, 0, 0, Instant.EPOCH);

    public static final Codec<RecursiveStats> CODEC = Codec.of(
            (s, out) -> out.u64(s.bytes)
                    .u64(s.files)
                    .u64(s.directories)
                    .u64(s.snapshots)
                    .time(s.ctime),
            in -> new RecursiveStats(in.u64(), in.u64(), in.u64(), in.u64(), in.time()));

    public RecursiveStats plus(RecursiveStats other) {
        return new RecursiveStats(
                bytes + other.bytes,
                files + other.files,
                directories + other.directories,
                snapshots + other.snapshots,
                other.ctime.isAfter(ctime) ? other.ctime : ctime);
    }

    /** Returns these statistics minus the counts of {@code other}. The ctime is unchanged. */
    public RecursiveStats minus(RecursiveStats other) {
        return new RecursiveStats(
                bytes - other.bytes,
                files - other.files,
                directories - other.directories,
                snapshots - other.snapshots,
                ctime);
    }
}
