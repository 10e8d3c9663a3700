package io.spirula.common.message.cephfs;

import java.time.Instant;

/**
 * The times of an inode.
 *
 * @param warpSeq counts how often times were set explicitly, which may move them backwards. Ceph: time_warp_seq
 */
public record FileTimes(Instant ctime, Instant mtime, Instant atime, Instant btime, int warpSeq) {
    public static FileTimes at(Instant time) {
        return new FileTimes(time, time, time, time, 0);
    }

    /** Returns a copy with a new ctime, for a change of the inode's metadata. */
    public FileTimes changed(Instant time) {
        return new FileTimes(time, mtime, atime, btime, warpSeq);
    }

    /**
     * Returns a copy with a new mtime and ctime. Increments {@code warpSeq} if the mtime moves backwards, because
     * clients would ignore it otherwise.
     */
    public FileTimes modified(Instant time) {
        return new FileTimes(time, time, atime, btime, warpSeq + (time.isBefore(mtime) ? 1 : 0));
    }
}
