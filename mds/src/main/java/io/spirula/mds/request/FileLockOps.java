package io.spirula.mds.request;

import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.FileLocks;
import io.spirula.mds.state.ErrnoException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Handles the requests for fcntl and flock locks. */
final class FileLockOps {
    private FileLockOps() {}

    static RequestResult get(MdsRequest request) {
        var args = (RequestArgs.FileLockArgs) request.message.args();
        FileLock wanted = lock(request, args);
        var free = new FileLock(
                wanted.start(), wanted.length(), wanted.client(), wanted.owner(), wanted.pid(), FileLock.UNLOCK);
        FileLock answer = Objects.requireNonNullElse(
                request.coherence.locks().conflict(inode(request), args.rule(), wanted), free);
        return RequestResult.EMPTY.withExtra(FileLock.CODEC.toBytes(answer));
    }

    /** Handles setfilelock. Returns null if the reply is sent by a callback, when the lock is granted or refused. */
    static @Nullable RequestResult set(MdsRequest request) {
        var args = (RequestArgs.FileLockArgs) request.message.args();
        FileLock lock = lock(request, args);
        long ino = inode(request);
        ErrnoException.unless(!request.isReplay(), Errno.EINVAL);
        FileLocks locks = request.coherence.locks();
        switch (args.rule()) {
            case RequestArgs.FileLockArgs.FCNTL, RequestArgs.FileLockArgs.FLOCK -> {
                locks.set(ino, args.rule(), lock, args.blocks(), errno -> {
                    if (errno == FileLocks.MOVED) {
                        request.server.scheduleLater(request);
                    } else {
                        request.server.finish(request, RequestResult.error(errno));
                    }
                });
                return null;
            }
            case RequestArgs.FileLockArgs.FCNTL_INTERRUPT -> locks.interrupt(ino, RequestArgs.FileLockArgs.FCNTL, lock);
            case RequestArgs.FileLockArgs.FLOCK_INTERRUPT -> locks.interrupt(ino, RequestArgs.FileLockArgs.FLOCK, lock);
            default -> throw new ErrnoException(Errno.EOPNOTSUPP);
        }
        return RequestResult.EMPTY;
    }

    private static long inode(MdsRequest request) {
        return request.target().existing().ino;
    }

    private static FileLock lock(MdsRequest request, RequestArgs.FileLockArgs args) {
        FileLock lock = args.lock();
        boolean known =
                lock.type() == FileLock.SHARED || lock.type() == FileLock.EXCLUSIVE || lock.type() == FileLock.UNLOCK;
        ErrnoException.unless(known && lock.start() >= 0, Errno.EINVAL);
        return new FileLock(lock.start(), lock.length(), request.session.id, lock.owner(), lock.pid(), lock.type());
    }
}
