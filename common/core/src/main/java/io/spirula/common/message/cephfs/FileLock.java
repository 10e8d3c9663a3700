package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Codec;

/**
 * An advisory lock on a range of a file. Ceph: ceph_filelock.
 *
 * @param length 0 for all bytes from {@code start} on
 */
public record FileLock(long start, long length, long client, long owner, long pid, int type) {
    public static final int SHARED = 1;
    public static final int EXCLUSIVE = 2;
    public static final int UNLOCK = 4;

    public static final Codec<FileLock> CODEC = Codec.of(
            (l, out) -> out.u64(l.start)
                    .u64(l.length)
                    .u64(l.client)
                    .u64(l.owner)
                    .u64(l.pid)
                    .u8(l.type),
            in -> new FileLock(in.u64(), in.u64(), in.u64(), in.u64(), in.u64(), in.u8()));
}
