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

    /** Returns the times after a change of the inode. */
    public FileTimes changed(Instant time) {
        return new FileTimes(time, mtime, atime, btime, warpSeq);
    }

    /** Returns the times after a change of the contents. Clients take an earlier mtime only with a new warpSeq. */
    public FileTimes modified(Instant time) {
        return new FileTimes(time, time, atime, btime, warpSeq + (time.isBefore(mtime) ? 1 : 0));
    }
}
