package io.spirula.rbd.internal;

import static io.spirula.rbd.internal.ImageHeader.HEAD;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.librados.internal.RadosCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The exclusive lock of an open image, which clients pass to each other on request. Calls of {@link #acquire} and
 * {@link #release} must not overlap. Ceph: librbd/ManagedLock.cc and ExclusiveLock.cc.
 */
final class ManagedLock {
    private static final Logger LOG = LoggerFactory.getLogger(ManagedLock.class);
    private static final RetryBackoff RETRY = RetryBackoff.constant(Duration.ofSeconds(1));

    /** The time for which a released lock is left to the client that has asked for it. */
    private static final Duration HANDOVER = Duration.ofMillis(200);

    private final ImageHeader image;
    private final ImageWatcherNotifier peers;
    private final IoCtx io;
    private final Bytes header;

    /** The watch for which the lock is held, or may be held because a request has not been answered. */
    private volatile @Nullable Watch claimant;

    private volatile boolean isOwned;
    private volatile CompletableFuture<Boolean> peerEvent = CompletableFuture.completedFuture(true);

    ManagedLock(ImageHeader image) {
        this.image = image;
        peers = new ImageWatcherNotifier(image);
        io = image.pool().io().withFullTry();
        header = Bytes.of(image.header());
    }

    boolean isOwned() {
        return isOwned;
    }

    boolean mayBeOwned() {
        return claimant != null;
    }

    /** Handles the announcement that a watch has acquired or released the lock. */
    void announced() {
        peerEvent.complete(true);
    }

    /**
     * Takes the lock. Asks a live owner for it, and fences a dead one.
     *
     * @throws RadosException with EROFS if the owner refuses, EBUSY if a user has locked the image, or ETIMEDOUT
     */
    void acquire(Watch watch) {
        RbdPoolNamespace pool = image.pool();
        long startNanos = pool.clock().nanoTime();
        pool.await(peerEvent, HANDOVER);
        while (!tryAcquire(watch)) {
            LockInfo lock = io.lockInfo(header, ImageHeader.LOCK);
            if (ImageExclusiveLock.isManual(lock)) {
                throw failure(Errno.EBUSY, lock, "it has been taken manually, and 'rbd lock rm' removes it");
            }
            if (pool.clock().nanoTime() - startNanos > io.timeout().toNanos()) {
                throw failure(Errno.ETIMEDOUT, lock, "it has not been released in time");
            }
            if (!ImageExclusiveLock.breakAbandoned(image)) {
                if (peers.requestLock(watch.cookie()) == -Errno.EROFS) {
                    throw failure(Errno.EROFS, lock, "it does not share the image");
                }
                pool.await(peerEvent, RETRY.jittered(pool.random()));
            }
        }
        isOwned = true;
        // A dead watcher would delay the first write, and nothing depends on the answers.
        Futures.whenDone(
                peers.announce(ImageWatcherNotifier.ACQUIRED_LOCK, watch.cookie()),
                (answers, error) -> LOG.debug("announced the lock of {}", image.header(), error));
    }

    private RadosException failure(int errno, LockInfo lock, String why) {
        Object owner = lock.lockers().isEmpty()
                ? "another client"
                : lock.lockers().firstKey().client();
        return RadosException.of(errno, owner + " holds the lock of " + image.describe() + ": " + why);
    }

    private boolean tryAcquire(Watch watch) {
        watch.check(); // Other clients would fence an owner without a watch.
        peerEvent = new CompletableFuture<>();
        claimant = watch;
        try {
            RadosCalls.ignoring(Errno.EEXIST, () -> io.lockExclusive(header, ImageExclusiveLock.request(image, watch)));
            return true;
        } catch (RadosException e) {
            if (!e.is(Errno.EBUSY)) {
                throw e;
            }
            claimant = null;
            return false;
        }
    }

    /** Releases the lock, if this client may have it. May be repeated after a failure. */
    CompletableFuture<Void> release() {
        Watch watch = claimant;
        if (watch == null) {
            return CompletableFuture.allOf();
        }
        // The map's lock is the same for all watches of a client, and the next owner breaks one that is left.
        CompletableFuture<Void> mapUnlocked =
                isOwned ? unlock(Bytes.of(image.objectMap(HEAD)), "") : CompletableFuture.allOf();
        isOwned = false;
        peerEvent = new CompletableFuture<>();
        return mapUnlocked
                .thenCompose(done ->
                        unlock(header, ImageExclusiveLock.request(image, watch).cookie()))
                .thenCompose(done -> {
                    claimant = null;
                    CompletableFuture<?> answers = peers.announce(ImageWatcherNotifier.RELEASED_LOCK, watch.cookie());
                    return RadosCalls.ifAbsent(CompletableFuture.allOf(answers), CompletableFuture::allOf);
                });
    }

    private CompletableFuture<Void> unlock(Bytes object, String cookie) {
        return RadosCalls.ifAbsent(
                IoCtxRuntime.onReactor(io).unlock(object, ImageHeader.LOCK, cookie), CompletableFuture::allOf);
    }
}
