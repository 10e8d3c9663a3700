package io.spirula.mds.request;

import static io.spirula.common.message.cephfs.CapBits.*;
import static io.spirula.common.message.cephfs.RequestArgs.Setattr.*;

import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.RankClusterAccess;

/** Handles changes of an inode's owner, mode, times and size. */
final class SetattrOps {
    private static final int EXECUTABLE = 0x49;
    private static final int GROUP_EXECUTES = 8;

    /** The bits of the setattr mask that set the fscrypt context and the size of an encrypted file. */
    private static final int FSCRYPT = 3 << 11;

    private final RankClusterAccess cluster;

    SetattrOps(RankClusterAccess cluster) {
        this.cluster = cluster;
    }

    RequestResult run(MdsRequest request) {
        var args = (RequestArgs.Setattr) request.message.args();
        Inode inode = request.target().changeable();
        ModeAndOwner wanted = owner(inode.attributes(), args);
        ErrnoException.unless(!args.has(FSCRYPT), Errno.EOPNOTSUPP);
        if (args.has(LENGTH)) {
            ErrnoException.unless(
                    inode.attributes().isFile(), inode.attributes().isDirectory() ? Errno.EISDIR : Errno.EINVAL);
            ErrnoException.unless(
                    args.size() >= 0 && args.size() <= cluster.mdsMap().maxFileSize(), Errno.EFBIG);
            boolean cutsInline = args.size() > 0
                    && args.size() < inode.attributes().inline().data().size();
            ErrnoException.unless(!cutsInline || request.tree.namespace().hasRoom(inode), Errno.ENOSPC);
            prepareResize(request, inode);
        }
        if (args.has(MODE | UID | GID | BTIME | KILL_SGUID | KILL_SUID | KILL_SGID)) {
            request.acquire(inode, AUTH_SHARED, AUTH_EXCL);
        }
        if (args.has(MTIME | ATIME)) {
            request.acquire(inode, FILE_SHARED, ANY_FILE_WRITE);
        }
        request.announce(ResolvedPath.of(inode), null);
        request.tree.namespace().update(inode, args.has(LENGTH) ? null : request.session, now -> {
            if (args.has(LENGTH)) {
                resize(request, inode, args.size());
            }
            now.setOwner(wanted);
            now.setTimes(times(now.times(), args));
            now.changed(request.time());
        });
        return RequestResult.of(
                args.has(LENGTH) ? RequestResult.ReplyTiming.FINAL : RequestResult.ReplyTiming.REPLAYABLE,
                ResolvedPath.of(inode));
    }

    /**
     * Returns a file's owner and mode after an open with O_TRUNC, which clears setuid and setgid unless the caller is
     * root. Clients leave that to the MDS.
     */
    static ModeAndOwner afterTruncation(MdsRequest request, Inode file) {
        ModeAndOwner old = file.attributes().owner();
        if (request.message.caller().uid() == 0) {
            return old;
        }
        request.acquire(file, 0, AUTH_EXCL); // A client may have set the bits.
        // Without the group's permission to execute, setgid grants nothing.
        int cleared =
                old.mode() & (ModeAndOwner.SET_UID | ((old.mode() & GROUP_EXECUTES) != 0 ? ModeAndOwner.SET_GID : 0));
        if (cleared != 0) {
            request.acquire(file, AUTH_SHARED, AUTH_EXCL);
        }
        return new ModeAndOwner(old.mode() & ~cleared, old.uid(), old.gid());
    }

    static ModeAndOwner owner(InodeAttributes now, RequestArgs.Setattr args) {
        int mode = now.owner().mode();
        if (args.has(MODE)) {
            mode = now.owner().type() | args.owner().mode() & 0xfff;
        } else if (args.has(UID | GID | KILL_SGUID) && now.isFile() && (mode & EXECUTABLE) != 0) {
            mode &= ~(ModeAndOwner.SET_UID | ModeAndOwner.SET_GID);
        } else if (now.isFile()) {
            mode &= ~((args.has(KILL_SUID) ? ModeAndOwner.SET_UID : 0)
                    | (args.has(KILL_SGID) ? ModeAndOwner.SET_GID : 0));
        }
        return new ModeAndOwner(
                mode,
                (args.has(UID) ? args.owner() : now.owner()).uid(),
                (args.has(GID) ? args.owner() : now.owner()).gid());
    }

    private static FileTimes times(FileTimes old, RequestArgs.Setattr args) {
        return new FileTimes(
                old.ctime(),
                args.has(MTIME) ? args.mtime() : old.mtime(),
                args.has(ATIME) ? args.atime() : old.atime(),
                args.has(BTIME) ? args.btime() : old.btime(),
                old.warpSeq() + (args.has(MTIME | ATIME) ? 1 : 0));
    }

    /**
     * Waits until a file's size is known, no other client uses its data, and no client reads or writes it. The kernel
     * warns if it learns of a truncation while it may read. Source: ceph_fill_file_size in Linux's fs/ceph/inode.c.
     */
    static void prepareResize(MdsRequest request, Inode inode) {
        ErrnoException.unless(!request.isReplay(), Errno.EINVAL);
        request.acquire(inode, ANY_FILE, ANY_FILE_WRITE | FILE_READ | FILE_LAZY);
        if (inode.mustWaitForData()) {
            request.await(inode);
        }
    }

    /**
     * Sets the size of a file, within {@link io.spirula.mds.state.NamespaceMutator#update}. The data beyond the new
     * size is removed before any client may write again.
     */
    static void resize(MdsRequest request, Inode inode, long size) {
        InodeAttributes now = inode.attributes();
        if (size < now.size().bytes()) {
            // A truncation would fill the empty object of an inline file with zeros, which would pass for its data.
            inode.setTruncateFrom(
                    inode.hasObjects() && !now.inline().isInline() ? now.size().bytes() : 0);
            now.setSize(now.size().truncated(size));
            if (now.inline().data().size() > size) {
                now.setInline(new InlineData(
                        now.inline().version() + 1, now.inline().data().slice(0, (int) size)));
            }
        } else {
            now.setSize(now.size().withBytes(size));
        }
        now.modified(request.time());
        request.settleLater(inode);
    }
}
