package io.spirula.mds.request;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.Inode;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a request.
 *
 * @param target the inode that the reply describes, with its directory entry if it has a parent
 * @param offered the capabilities on the inode that the client gets beyond the shared ones, if they are free
 * @param created whether the request has created the inode
 */
record RequestResult(
        ReplyTiming effect, int errno, @Nullable ResolvedPath target, int offered, Bytes extra, boolean created) {
    static final RequestResult EMPTY = of(ReplyTiming.NONE, null);

    /** The effect of a request, which decides when its reply may leave. */
    enum ReplyTiming {
        NONE,
        /** A change that the client can replay, so that an unsafe reply may be sent before it is journaled. */
        REPLAYABLE,
        /** A change whose reply waits until it is durable. */
        FINAL
    }

    static RequestResult error(int errno) {
        return new RequestResult(ReplyTiming.NONE, errno, null, 0, Bytes.EMPTY, false);
    }

    /** Returns an ENOENT result with the parent directory, so that the client may cache the negative dentry. */
    static RequestResult missing(ResolvedPath target) {
        return new RequestResult(ReplyTiming.NONE, Errno.ENOENT, target, 0, Bytes.EMPTY, false);
    }

    static RequestResult of(ReplyTiming effect, @Nullable ResolvedPath target) {
        return new RequestResult(effect, 0, target, 0, Bytes.EMPTY, false);
    }

    static RequestResult read(Inode inode, long snapshot) {
        return of(ReplyTiming.NONE, new ResolvedPath(null, Bytes.EMPTY, inode, snapshot));
    }

    RequestResult withExtra(Bytes bytes) {
        return new RequestResult(effect, errno, target, offered, bytes, created);
    }

    RequestResult offering(int bits) {
        return new RequestResult(effect, errno, target, bits, extra, created);
    }

    RequestResult asCreation() {
        return new RequestResult(effect, errno, target, offered, extra, true);
    }
}
