package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.LockType;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.LockRequest;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.librados.call.Interrupts;
import io.spirula.librados.internal.RadosCalls;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The exclusive lock of an image, held as librbd holds it: together with a watch on the header, by which other clients
 * see that the holder is alive. Ceph: librbd/ManagedLock.cc, managed_lock/BreakRequest.cc.
 */
record ImageExclusiveLock(ImageHeader image, Watch watch) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ImageExclusiveLock.class);
    private static final String TAG = "internal";
    private static final String COOKIE = "auto ";
    /**
     * The description that a manager writes into the rbd exclusive locks that it takes. After a failover, the next
     * manager recognizes such a lock by it, and breaks the lock without waiting for the old manager's watch to time
     * out.
     */
    private static final String DESCRIPTION = "rbd task";

    /**
     * Acquires an image's exclusive lock. Returns null if a live client owns it, or a user has locked the image
     * manually.
     */
    static @Nullable ImageExclusiveLock tryTake(ImageHeader image) {
        if (!breakAbandoned(image)) {
            return null;
        }
        IoCtx io = image.pool().io();
        ImageExclusiveLock lock = new ImageExclusiveLock(
                image, io.watch(image.header(), (IoCtxRuntime.ReactorWatchHandler) notification -> {}));
        try {
            io.lockExclusive(Bytes.of(image.header()), request(image, lock.watch));
            return lock;
        } catch (RadosException e) {
            lock.close();
            if (e.is(Errno.EBUSY)) {
                return null;
            }
            throw e;
        }
    }

    /** Returns the request with which the owner of a watch takes the lock. */
    static LockRequest request(ImageHeader image, Watch watch) {
        return LockRequest.of(ImageHeader.LOCK)
                .withCookie(COOKIE + watch.cookie())
                .withTag(TAG)
                .withDescription(image.pool().isManager() ? DESCRIPTION : "")
                .onExistingObject();
    }

    /** Returns whether a user has taken the lock, as with {@code rbd lock add}. No client releases such a lock. */
    static boolean isManual(LockInfo lock) {
        return !lock.lockers().isEmpty()
                && (lock.type() != LockType.EXCLUSIVE
                        || !lock.tag().utf8().equals(TAG)
                        || !lock.lockers().firstKey().cookie().startsWith(Bytes.of(COOKIE)));
    }

    /**
     * Breaks an image's exclusive lock if the owner is dead or is an earlier manager, after blocklisting that owner.
     * Returns whether the lock is now free.
     */
    static boolean breakAbandoned(ImageHeader image) {
        IoCtx io = image.pool().io();
        Bytes header = Bytes.of(image.header());
        LockInfo lock = io.lockInfo(header, ImageHeader.LOCK);
        if (lock.lockers().isEmpty()) {
            return true;
        }
        LockInfo.LockerId holder = lock.lockers().firstKey();
        LockInfo.Locker locker = Objects.requireNonNull(lock.lockers().get(holder));
        if (isManual(lock)) {
            return false;
        }
        Rados rados = image.pool().rados();
        if (holder.client().number() != rados.instanceId()) {
            if (!(image.pool().isManager() && locker.description().utf8().equals(DESCRIPTION))
                    && io.listWatchers(header).stream().anyMatch(w -> w.client().equals(holder.client()))) {
                return false;
            }
            if (!io.lockInfo(header, ImageHeader.LOCK).lockers().containsKey(holder)) {
                return true; // The owner has closed the image between the two queries.
            }
            String command =
                    "{\"prefix\": \"osd blocklist\", \"blocklistop\": \"add\", \"addr\": \"" + locker.address() + "\"}";
            // A tenant may have written the lock, so the monitors fence only clients that can write this namespace.
            Bytes poolNamespace = Bytes.of(io.poolId() + "/" + io.namespace().utf8());
            rados.monCommand(command, poolNamespace).orThrow();
            rados.waitForLatestOsdMap(); // The OSDs get this map before they carry out this client's next request.
        } else if (io.listWatchers(header).stream()
                .anyMatch(w -> w.client().equals(holder.client())
                        && holder.cookie().utf8().equals(COOKIE + w.cookie()))) {
            return false; // This client holds the lock for other work.
        }
        RadosCalls.ifExists(() -> io.withFullTry().breakLock(header, ImageHeader.LOCK, holder));
        return true;
    }

    /**
     * Releases the exclusive lock and its watch. A failure is only logged: once the watch is gone, the next client
     * treats the lock as abandoned and breaks it.
     */
    @Override
    public void close() {
        Interrupts.runDespite(this::release);
    }

    private void release() {
        try (watch) {
            RbdPoolNamespace pool = image.pool();
            if (image.exists()) {
                pool.io().unlock(Bytes.of(image.header()), ImageHeader.LOCK, COOKIE + watch.cookie());
                pool.await(
                        new ImageWatcherNotifier(image).announce(ImageWatcherNotifier.RELEASED_LOCK, watch.cookie()));
            }
        } catch (RadosException e) {
            LOG.debug("releasing the lock of {}: {}", image.header(), e.getMessage());
        }
    }
}
