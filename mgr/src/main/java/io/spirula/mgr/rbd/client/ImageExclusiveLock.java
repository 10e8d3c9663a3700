package io.spirula.mgr.rbd.client;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.LockType;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.LockRequest;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.mgr.client.RadosCalls;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The exclusive lock of an image, held as librbd holds it: together with a watch on the header, by which other clients
 * see that the holder is alive. Ceph: librbd/ManagedLock.cc, managed_lock/BreakRequest.cc.
 */
record ImageExclusiveLock(RbdImage image, Watch watch) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ImageExclusiveLock.class);
    private static final String NAME = "rbd_lock";
    private static final String TAG = "internal";
    private static final String COOKIE = "auto ";
    /**
     * The description that a manager writes into the rbd exclusive locks that it takes. After a failover, the next
     * manager recognizes such a lock by it, and breaks the lock without waiting for the old manager's watch to time
     * out.
     */
    private static final String DESCRIPTION = "rbd task";

    private static final int RELEASED_LOCK = 1;

    /**
     * Acquires an image's exclusive lock. Returns null if a live client owns it, or a user has locked the image
     * manually.
     */
    static @Nullable ImageExclusiveLock tryTake(RbdImage image) {
        if (!breakAbandoned(image)) {
            return null;
        }
        IoCtx io = image.pool().io();
        ImageExclusiveLock lock = new ImageExclusiveLock(image, io.watch(image.header(), notification -> {}));
        try {
            io.lockExclusive(
                    Bytes.of(image.header()),
                    LockRequest.of(NAME)
                            .withCookie(COOKIE + lock.watch.cookie())
                            .withTag(TAG)
                            .withDescription(DESCRIPTION)
                            .onExistingObject());
            return lock;
        } catch (RadosException e) {
            lock.close();
            if (e.is(Errno.EBUSY)) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Breaks an image's exclusive lock if the owner is dead or is an earlier manager, after blocklisting that owner.
     * Returns whether the lock is now free.
     */
    static boolean breakAbandoned(RbdImage image) {
        IoCtx io = image.pool().io();
        Bytes header = Bytes.of(image.header());
        LockInfo lock = io.lockInfo(header, NAME);
        if (lock.lockers().isEmpty()) {
            return true;
        }
        LockInfo.LockerId holder = lock.lockers().firstKey();
        LockInfo.Locker locker = Objects.requireNonNull(lock.lockers().get(holder));
        if (lock.type() != LockType.EXCLUSIVE
                || !lock.tag().utf8().equals(TAG)
                || !holder.cookie().startsWith(Bytes.of(COOKIE))) {
            return false;
        }
        Rados rados = image.pool().rados();
        if (holder.client().number() != rados.instanceId()) {
            if (!locker.description().utf8().equals(DESCRIPTION)
                    && io.listWatchers(header).stream().anyMatch(w -> w.client().equals(holder.client()))) {
                return false;
            }
            Json command = Json.object()
                    .put("prefix", "osd blocklist")
                    .put("blocklistop", "add")
                    .put("addr", locker.address().toString());
            // A tenant may have written the lock, so the monitors fence only clients that can write this namespace.
            Bytes poolNamespace = Bytes.of(io.poolId() + "/" + io.namespace().utf8());
            rados.monCommand(Json.render(command, "json").utf8(), poolNamespace).orThrow();
            rados.waitForLatestOsdMap(); // The OSDs get this map before they carry out this client's next request.
        } else if (io.listWatchers(header).stream()
                .anyMatch(w -> w.client().equals(holder.client())
                        && holder.cookie().utf8().equals(COOKIE + w.cookie()))) {
            return false; // This manager holds the lock for other work: a removal, or a scheduled snapshot.
        }
        RadosCalls.ifExists(() -> io.breakLock(header, NAME, holder));
        return true;
    }

    /**
     * Releases the exclusive lock and its watch. A failure is only logged: once the watch is gone, the next client
     * treats the lock as abandoned and breaks it.
     */
    @Override
    public void close() {
        try (watch) {
            RbdPoolNamespace pool = image.pool();
            if (image.exists()) {
                pool.io().unlock(Bytes.of(image.header()), NAME, COOKIE + watch.cookie());
                image.notifyWatchers(
                        RELEASED_LOCK, out -> out.u64(pool.rados().instanceId()).u64(watch.cookie()));
            }
        } catch (RadosException e) {
            LOG.debug("releasing the lock of {}: {}", image.header(), e.getMessage());
        }
    }
}
