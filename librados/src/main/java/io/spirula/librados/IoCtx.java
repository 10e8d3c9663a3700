package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.PoolSnap;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.pg.ListWatchersResponse;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.Errno;
import io.spirula.librados.ReadOperation.OmapPage;
import io.spirula.librados.call.ArgumentChecks;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The I/O context for the objects of one pool, like Ceph's {@code rados_ioctx_t}. Immutable, cheap, and safe for use by
 * several threads. Methods wait for the cluster and throw {@link RadosException}; {@link #async} offers the same
 * operations with futures.
 *
 * <p>Names and data are {@link Bytes}: {@code Bytes.of("text")}, {@code Bytes.wrap(array)}.
 */
public final class IoCtx {
    private static final int LISTING_PAGE = 1000;
    private static final int OMAP_PAGE = 1000;

    /**
     * The asynchronous context that the blocking methods call and wait for. Its futures complete on the reactor instead
     * of the application's executor. Otherwise a call from the executor's only thread would deadlock.
     */
    final AsyncIoCtx async;

    IoCtx(AsyncIoCtx async) {
        this.async = async;
    }

    /** {@return the same pool with asynchronous calls} */
    public AsyncIoCtx async() {
        return async.completedBy(async.client.callbacks);
    }

    /** {@return the pool's id} Ceph: rados_ioctx_get_id. */
    public long poolId() {
        return async.pool.id();
    }

    /** {@return the name that the pool had when this context was created} Ceph: rados_ioctx_get_pool_name. */
    public String poolName() {
        return async.pool.name();
    }

    /** {@return the namespace, which is empty for the default one} Ceph: rados_ioctx_get_namespace. */
    public Bytes namespace() {
        return async.settings.namespace();
    }

    /** {@return the time after which each operation fails} */
    public Duration timeout() {
        return async.timeout();
    }

    /**
     * {@return an IoCtx for the objects of one namespace of this pool; empty for the default one} Ceph:
     * rados_ioctx_set_namespace.
     *
     * @param namespace the namespace, or an empty one for the default
     */
    public IoCtx withNamespace(Bytes namespace) {
        return with(async.settings.withNamespace(namespace));
    }

    /**
     * {@return an IoCtx for the objects of the namespace with a UTF-8 name} Ceph: rados_ioctx_set_namespace.
     *
     * @param namespace the namespace, or an empty one for the default
     */
    public IoCtx withNamespace(String namespace) {
        return withNamespace(Bytes.of(namespace));
    }

    /**
     * {@return an IoCtx for the objects of all namespaces} Only {@link #objects} works on it. Ceph:
     * LIBRADOS_ALL_NSPACES.
     */
    public IoCtx withAllNamespaces() {
        return withNamespace(AsyncIoCtx.ALL_NAMESPACES);
    }

    /**
     * {@return an IoCtx whose objects are placed by {@code key} instead of their names, so that they are in one
     * placement group} Ceph: rados_ioctx_locator_set_key.
     *
     * @param key the locator key, or an empty one to place objects by name
     */
    public IoCtx withLocatorKey(Bytes key) {
        return with(async.settings.withLocatorKey(key));
    }

    /**
     * {@return an IoCtx with another timeout for every call}
     *
     * @param timeout the time after which an operation fails with ETIMEDOUT
     */
    public IoCtx withTimeout(Duration timeout) {
        return with(async.settings.withTimeout(timeout));
    }

    /**
     * {@return an IoCtx that reads the objects as they were in a snapshot} Its writes fail with EROFS. Objects that did
     * not exist then fail with ENOENT. Ceph: rados_ioctx_snap_set_read.
     *
     * @param snapshot the snapshot's id
     */
    public IoCtx atSnapshot(long snapshot) {
        return with(async.settings.atSnapshot(snapshot));
    }

    /**
     * {@return an IoCtx that reads from a snapshot of the whole pool} Ceph: rados_ioctx_snap_set_read.
     *
     * @param name the snapshot's name
     * @throws RadosException with ENOENT if the snapshot does not exist
     */
    public IoCtx atSnapshot(String name) {
        return atSnapshot(snapshot(name).id());
    }

    /**
     * {@return an IoCtx whose writes preserve the data of self-managed snapshots} Ceph:
     * rados_ioctx_selfmanaged_snap_set_write_ctx.
     *
     * @param context the newest snapshot id, and the ids of all snapshots that exist
     * @throws RadosException with EINVAL if the snapshot ids are not in descending order, or one is greater than the
     *     context's sequence number
     */
    public IoCtx withSnapContext(SnapContext context) {
        if (!context.isValid()) {
            throw RadosException.of(Errno.EINVAL, "invalid snap context: " + context);
        }
        return with(async.settings.withSnapContext(context));
    }

    /**
     * {@return an IoCtx whose reads may go to replicas} Calls of object classes, listings and all reads of an
     * erasure-coded pool still go to the primary. Ceph: the flags of rados_read_op_operate.
     *
     * @param policy how the OSD is chosen
     */
    public IoCtx withReadPolicy(ReadPolicy policy) {
        return with(async.settings.withReadPolicy(policy));
    }

    /**
     * {@return an IoCtx whose writes do not wait while the pool is full} Those that need more space fail with
     * {@link RadosException.QuotaExceeded}, and removals succeed. Ceph: rados_set_pool_full_try.
     */
    public IoCtx withFullTry() {
        return with(async.settings.withFullTry());
    }

    IoCtx with(IoCtxSettings settings) {
        return new IoCtx(async.with(settings));
    }

    <T> T await(Supplier<CompletableFuture<T>> start) {
        return async.client.await(start, async.timeout());
    }

    /**
     * Writes a part of an object. Creates the object if it does not exist. Ceph: rados_write.
     *
     * @param object the object's name
     * @param offset the first byte in the object
     * @param data the bytes to write
     * @throws RadosException with EFBIG if the object would exceed {@code osd_max_object_size}
     */
    public void write(Bytes object, long offset, Bytes data) {
        await(() -> async.write(object, offset, data));
    }

    /**
     * Works like {@link #write(Bytes, long, Bytes)}, with a UTF-8 object name. Copies {@code data}. Ceph: rados_write.
     *
     * @param object the object's name
     * @param offset the first byte in the object
     * @param data the bytes to write
     * @throws RadosException with EFBIG if the object would exceed {@code osd_max_object_size}
     */
    public void write(String object, long offset, byte[] data) {
        write(Bytes.of(object), offset, Bytes.copyOf(data));
    }

    /**
     * Writes the remaining bytes of a buffer to a part of an object, and moves the buffer's position to its limit.
     * Creates the object if it does not exist. Ceph: rados_write.
     *
     * @param object the object's name
     * @param offset the first byte to write in the object
     * @param source the data
     * @throws RadosException with EFBIG if the object would exceed {@code osd_max_object_size}
     */
    public void write(Bytes object, long offset, ByteBuffer source) {
        await(() -> async.write(object, offset, source));
    }

    /**
     * Replaces all data of an object. Creates the object if it does not exist. Ceph: rados_write_full.
     *
     * @param object the object's name
     * @param data the bytes to write
     * @throws RadosException with EFBIG if the object would exceed {@code osd_max_object_size}
     */
    public void writeFull(Bytes object, Bytes data) {
        await(() -> async.writeFull(object, data));
    }

    /**
     * Works like {@link #writeFull(Bytes, Bytes)}, with a UTF-8 object name. Copies {@code data}. Ceph:
     * rados_write_full.
     *
     * @param object the object's name
     * @param data the bytes to write
     * @throws RadosException with EFBIG if the object would exceed {@code osd_max_object_size}
     */
    public void writeFull(String object, byte[] data) {
        writeFull(Bytes.of(object), Bytes.copyOf(data));
    }

    /**
     * Appends data to an object. Creates the object if it does not exist. Ceph: rados_append.
     *
     * @param object the object's name
     * @param data the bytes to write
     * @throws RadosException with EFBIG if the object would exceed {@code osd_max_object_size}
     */
    public void append(Bytes object, Bytes data) {
        await(() -> async.append(object, data));
    }

    /**
     * Works like {@link #append(Bytes, Bytes)}, with a UTF-8 object name. Copies {@code data}. Ceph: rados_append.
     *
     * @param object the object's name
     * @param data the bytes to write
     * @throws RadosException with EFBIG if the object would exceed {@code osd_max_object_size}
     */
    public void append(String object, byte[] data) {
        append(Bytes.of(object), Bytes.copyOf(data));
    }

    /**
     * Truncates an object, or extends it with zeros, to {@code size} bytes. Ceph: rados_trunc.
     *
     * @param object the object's name
     * @param size the new size in bytes
     * @throws RadosException with EFBIG if the object would exceed {@code osd_max_object_size}
     */
    public void truncate(Bytes object, long size) {
        await(() -> async.truncate(object, size));
    }

    /**
     * Fills a range with zeros. Ceph: rados_write_op_zero.
     *
     * @param object the object's name
     * @param offset the first byte in the object
     * @param length the number of bytes
     * @throws RadosException with EROFS if this context reads a snapshot
     */
    public void zero(Bytes object, long offset, long length) {
        await(() -> async.zero(object, offset, length));
    }

    /**
     * Creates an empty object. Ceph: rados_write_op_create.
     *
     * @param object the object's name
     * @param exclusive whether to fail with EEXIST if the object exists
     * @throws RadosException with EEXIST if the object exists and the call is exclusive
     */
    public void create(Bytes object, boolean exclusive) {
        await(() -> async.create(object, exclusive));
    }

    /**
     * Removes an object. Ceph: rados_remove.
     *
     * @param object the object's name
     * @throws RadosException with ENOENT if it does not exist
     */
    public void remove(Bytes object) {
        await(() -> async.remove(object));
    }

    /**
     * Works like {@link #remove(Bytes)}, with a UTF-8 object name. Ceph: rados_remove.
     *
     * @param object the object's name
     * @throws RadosException with ENOENT if the object does not exist
     */
    public void remove(String object) {
        remove(Bytes.of(object));
    }

    /**
     * Reads up to {@code length} bytes from {@code offset} on, and fewer if the object ends before. A length of 0 reads
     * to the end of the object. Ceph: rados_read.
     *
     * @param object the object's name
     * @param offset the first byte in the object
     * @param length the most bytes to read, or 0 for all
     * @return the bytes
     * @throws RadosException with ENOENT if the object does not exist
     */
    public Bytes read(Bytes object, long offset, int length) {
        return await(() -> async.read(object, offset, length));
    }

    /**
     * Reads a part of an object into the remaining space of a buffer, and advances the buffer's position. Ceph:
     * rados_read.
     *
     * @param object the object's name
     * @param offset the first byte to read in the object
     * @param target the buffer, on the heap or direct
     * @return the number of bytes read, which leave space in the buffer only at the object's end
     * @throws RadosException with ENOENT if the object does not exist
     */
    public int read(Bytes object, long offset, ByteBuffer target) {
        return await(() -> async.read(object, offset, target));
    }

    /**
     * Reads the parts of a range that are allocated, and skips its holes. A part may contain zeros, too. Ceph:
     * IoCtx::sparse_read.
     *
     * @param object the object's name
     * @param offset the first byte
     * @param length the most bytes to read; 0 reads nothing
     * @return the parts, by their offsets in the object
     * @throws RadosException with ENOENT if the object does not exist
     */
    public NavigableMap<Long, Bytes> sparseRead(Bytes object, long offset, int length) {
        return await(() -> async.sparseRead(object, offset, length));
    }

    /**
     * Reads a whole object atomically. Ceph: rados_read.
     *
     * @param object the object's name
     * @return the bytes
     * @throws RadosException with ENOENT if the object does not exist
     */
    public byte[] read(String object) {
        return read(Bytes.of(object), 0, 0).toArray();
    }

    /**
     * {@return an object's size and modification time} Ceph: rados_stat2.
     *
     * @param object the object's name
     * @throws RadosException with ENOENT if the object does not exist
     */
    public ObjectStat stat(Bytes object) {
        return await(() -> async.stat(object));
    }

    /**
     * Works like {@link #stat(Bytes)}, with a UTF-8 object name. Ceph: rados_stat2.
     *
     * @param object the object's name
     * @return the size and the modification time
     * @throws RadosException with ENOENT if the object does not exist
     */
    public ObjectStat stat(String object) {
        return stat(Bytes.of(object));
    }

    /**
     * Reads an extended attribute. Ceph: rados_getxattr.
     *
     * @param object the object's name
     * @param name the attribute's name
     * @return the attribute's value
     * @throws RadosException with ENODATA if it does not exist
     */
    public Bytes xattr(Bytes object, String name) {
        return await(() -> async.xattr(object, name));
    }

    /**
     * {@return all extended attributes of an object by name} Ceph: rados_getxattrs.
     *
     * @param object the object's name
     * @throws RadosException with ENOENT if the object does not exist
     */
    public Map<Bytes, Bytes> xattrs(Bytes object) {
        return await(() -> async.xattrs(object));
    }

    /**
     * Sets an extended attribute. Creates the object if it does not exist. Ceph: rados_setxattr.
     *
     * @param object the object's name
     * @param name the attribute's name
     * @param value the attribute's value
     * @throws RadosException with EROFS if this context reads a snapshot
     */
    public void setXattr(Bytes object, String name, Bytes value) {
        await(() -> async.setXattr(object, name, value));
    }

    /**
     * Removes an extended attribute of an object. Ceph: rados_rmxattr.
     *
     * @param object the object's name
     * @param name the attribute's name
     * @throws RadosException with ENOENT if the object does not exist
     */
    public void removeXattr(Bytes object, String name) {
        await(() -> async.removeXattr(object, name));
    }

    /**
     * Reads an object's whole omap, page by page. Ceph: rados_read_op_omap_get_vals2.
     *
     * @param object the object's name
     * @return the entries in the order of their keys
     * @throws RadosException with ENOENT if the object does not exist
     */
    public Map<Bytes, Bytes> omap(Bytes object) {
        TreeMap<Bytes, Bytes> all = new TreeMap<>();
        omapEntries(object).forEach(entry -> all.put(entry.getKey(), entry.getValue()));
        return all;
    }

    /**
     * Returns an object's omap in the order of the keys. The stream fetches it page by page, in constant memory.
     * Entries that change meanwhile are seen in their old or in their new state. Ceph: rados_read_op_omap_get_vals2.
     *
     * @param object the object's name
     * @return a lazy stream, which throws {@link RadosException} if a page cannot be fetched
     */
    public Stream<Map.Entry<Bytes, Bytes>> omapEntries(Bytes object) {
        Objects.requireNonNull(object, "object");
        return pages(
                new OmapPage(Map.of(), true),
                OmapPage::more,
                page -> nextPage(object, page),
                page -> page.entries().entrySet());
    }

    /**
     * Sets omap entries of an object, and keeps its other entries. Creates the object if it does not exist. Ceph:
     * rados_write_op_omap_set.
     *
     * @param object the object's name
     * @param entries the values by key
     * @throws RadosException with EROFS if this context reads a snapshot
     */
    public void setOmap(Bytes object, Map<Bytes, Bytes> entries) {
        await(() -> async.setOmap(object, entries));
    }

    /**
     * Calls a method of an object class, which may change the object. Ceph: rados_exec.
     *
     * @param object the object's name
     * @param objectClass the name of the object class, such as {@code lock}
     * @param method the name of its method
     * @param input the method's encoded arguments
     * @return the method's output
     * @throws RadosException with the method's error, or with EOPNOTSUPP if the OSD has no such method
     */
    public Bytes exec(Bytes object, String objectClass, String method, Bytes input) {
        return await(() -> async.exec(object, objectClass, method, input));
    }

    /**
     * Registers a watch: {@code handler} gets every {@linkplain #notify notification} of the object's watchers until
     * the watch is closed. The watch survives failures of OSDs. Ceph: rados_watch3.
     *
     * @param object the object's name
     * @param handler gets the notifications
     * @return the watch, which the caller must close
     * @throws RadosException with ENOENT if the object does not exist
     */
    public Watch watch(Bytes object, WatchHandler handler) {
        return await(() -> async.watch(object, handler));
    }

    /**
     * Works like {@link #watch(Bytes, WatchHandler)}, with a UTF-8 object name. Ceph: rados_watch3.
     *
     * @param object the object's name
     * @param handler gets the notifications
     * @return the watch, which the caller must close
     * @throws RadosException with ENOENT if the object does not exist
     */
    public Watch watch(String object, WatchHandler handler) {
        return watch(Bytes.of(object), handler);
    }

    /**
     * Registers a watch on an object, with an explicit watch timeout. Ceph: rados_watch3.
     *
     * @param object the object's name
     * @param handler gets the notifications
     * @param watchTimeout the time after which the cluster ends the watch if this client is silent; zero for the
     *     cluster's default (osd_client_watch_timeout)
     * @return the watch, which the caller must close
     * @throws RadosException with ENOENT if the object does not exist
     */
    public Watch watch(Bytes object, WatchHandler handler, Duration watchTimeout) {
        return await(() -> async.watch(object, handler, watchTimeout));
    }

    /**
     * Notifies all watchers of an object and waits for their replies, up to client_notify_timeout. Ceph: rados_notify2.
     *
     * @param object the object's name
     * @param payload the data for the watchers
     * @return the replies, and the watchers that did not reply
     * @throws RadosException with ENOENT if the object does not exist
     */
    public NotifyReplies notify(Bytes object, Bytes payload) {
        return notify(object, payload, async.client.settings.notifyTimeout);
    }

    /**
     * Works like {@link #notify(Bytes, Bytes)}, with a UTF-8 object name. Ceph: rados_notify2.
     *
     * @param object the object's name
     * @param payload the data for the watchers
     * @return the replies, and the watchers that did not reply
     * @throws RadosException with ENOENT if the object does not exist
     */
    public NotifyReplies notify(String object, byte[] payload) {
        return notify(Bytes.of(object), Bytes.copyOf(payload));
    }

    /**
     * Notifies all watchers of an object. Watchers that have not replied within the timeout are listed in the result;
     * they do not cause an error. Ceph: rados_notify2.
     *
     * @param object the object's name
     * @param payload the data for the watchers
     * @param notifyTimeout the time to wait for the watchers, in whole seconds and at least one
     * @return the replies, and the watchers that did not reply
     * @throws RadosException with ENOENT if the object does not exist
     */
    public NotifyReplies notify(Bytes object, Bytes payload, Duration notifyTimeout) {
        return async.client.await(
                () -> async.notify(object, payload, notifyTimeout),
                async.timeout().plus(ArgumentChecks.timeout(notifyTimeout)));
    }

    /**
     * Lists the clients that watch an object. Ceph: IoCtx::list_watchers.
     *
     * @param object the object's name
     * @return the watchers
     * @throws RadosException with ENOENT if the object does not exist
     */
    public List<ListWatchersResponse.Watcher> listWatchers(Bytes object) {
        return await(() -> async.listWatchers(object));
    }

    /**
     * Takes an advisory lock for one locker. Creates the object if it does not exist. Ceph: rados_lock_exclusive.
     *
     * @param object the object's name
     * @param request the lock's name, and how it is taken
     * @throws RadosException with EBUSY if another locker holds the lock
     */
    public void lockExclusive(Bytes object, LockRequest request) {
        await(() -> async.lockExclusive(object, request));
    }

    /**
     * Takes an advisory lock that several lockers can hold. Creates the object if it does not exist. Ceph:
     * rados_lock_shared.
     *
     * @param object the object's name
     * @param request the lock's name, and how it is taken
     * @throws RadosException with EBUSY if the lock is held exclusively or with another tag
     */
    public void lockShared(Bytes object, LockRequest request) {
        await(() -> async.lockShared(object, request));
    }

    /**
     * Releases a lock of this client. Ceph: rados_unlock.
     *
     * @param object the object's name
     * @param name the lock's name
     * @param cookie the cookie with which the lock was taken
     * @throws RadosException with ENOENT if this client does not hold it with this cookie
     */
    public void unlock(Bytes object, String name, String cookie) {
        await(() -> async.unlock(object, name, cookie));
    }

    /**
     * Releases a lock that any client holds. Ceph: rados_break_lock.
     *
     * @param object the object's name
     * @param name the lock's name
     * @param locker the locker, from {@link #lockInfo}
     * @throws RadosException with ENOENT if {@code locker} does not hold it
     */
    public void breakLock(Bytes object, String name, LockInfo.LockerId locker) {
        await(() -> async.breakLock(object, name, locker));
    }

    /**
     * {@return the type and the lockers of a lock} It has no lockers if it is free or was never taken. Ceph:
     * rados_list_lockers.
     *
     * @param object the object's name
     * @param name the lock's name
     * @throws RadosException with ENOENT if the object does not exist
     */
    public LockInfo lockInfo(Bytes object, String name) {
        return await(() -> async.lockInfo(object, name));
    }

    /**
     * Takes a lock like {@link #lockExclusive}, and renews it until the returned {@link HeldLock} is closed. If
     * renewals stop, the lock expires after the request's duration, or after 30 s if that is zero. A request without a
     * cookie gets one that is unique within this client. Ceph: rados_lock_exclusive.
     *
     * @param object the object's name
     * @param request the lock's name, and how it is taken
     * @return the lock, which the caller must close
     * @throws RadosException with EBUSY if another locker prevents the lock
     */
    public HeldLock holdExclusive(Bytes object, LockRequest request) {
        return await(() -> async.holdExclusive(object, request));
    }

    /**
     * Takes a lock like {@link #lockShared}, and renews it like {@link #holdExclusive}. Ceph: rados_lock_shared.
     *
     * @param object the object's name
     * @param request the lock's name, and how it is taken
     * @return the lock, which the caller must close
     * @throws RadosException with EBUSY if another locker prevents the lock
     */
    public HeldLock holdShared(Bytes object, LockRequest request) {
        return await(() -> async.holdShared(object, request));
    }

    /**
     * Takes a snapshot of the whole pool. Ceph: rados_ioctx_snap_create.
     *
     * @param name the snapshot's name
     * @return the new snapshot
     * @throws RadosException with EEXIST if the pool has one with this name, or with EINVAL if its snapshots are
     *     self-managed
     */
    public PoolSnap createSnapshot(String name) {
        return async.client.awaitMonitors(() -> async.createSnapshot(name));
    }

    /**
     * Removes a snapshot of the whole pool. Ceph: rados_ioctx_snap_remove.
     *
     * @param name the snapshot's name
     * @throws RadosException with ENOENT if it does not exist
     */
    public void removeSnapshot(String name) {
        async.client.awaitMonitors(() -> async.removeSnapshot(name));
    }

    /**
     * {@return a snapshot of the whole pool} Ceph: rados_ioctx_snap_lookup.
     *
     * @param name the snapshot's name
     * @throws RadosException with ENOENT if it does not exist
     */
    public PoolSnap snapshot(String name) {
        return async.client.awaitMonitors(() -> async.snapshot(name));
    }

    /** {@return the snapshots of the whole pool, oldest first} Ceph: rados_ioctx_snap_list. */
    public List<PoolSnap> snapshots() {
        return async.snapshots(async.client.osdMap());
    }

    /**
     * Creates a self-managed snapshot and returns its id. The snapshot preserves each object as it is before the
     * object's first write whose {@link SnapContext} includes this id. Ceph: rados_ioctx_selfmanaged_snap_create.
     *
     * @return the snapshot's id
     * @throws RadosException with EINVAL if the pool uses pool snapshots
     */
    public long createSelfManagedSnapshot() {
        return async.client.awaitMonitors(async::createSelfManagedSnapshot);
    }

    /**
     * Removes a self-managed snapshot. The cluster deletes its data. Ceph: rados_ioctx_selfmanaged_snap_remove.
     *
     * @param snapshot the snapshot's id
     * @throws RadosException with ETIMEDOUT if the cluster does not answer, or with EPERM if the caps forbid the call
     */
    public void removeSelfManagedSnapshot(long snapshot) {
        async.client.awaitMonitors(() -> async.removeSelfManagedSnapshot(snapshot));
    }

    /**
     * Rolls an object back to a snapshot. Removes the object if it did not exist then. Ceph:
     * rados_ioctx_selfmanaged_snap_rollback.
     *
     * @param object the object's name
     * @param snapshot the snapshot's id
     * @throws RadosException with EROFS if this context reads a snapshot
     */
    public void rollback(Bytes object, long snapshot) {
        await(() -> async.rollback(object, snapshot));
    }

    /**
     * Rolls an object back to a snapshot of the whole pool. Ceph: rados_ioctx_snap_rollback.
     *
     * @param object the object's name
     * @param snapshot the snapshot's name
     * @throws RadosException with ENOENT if the snapshot does not exist
     */
    public void rollback(Bytes object, String snapshot) {
        Objects.requireNonNull(object, "object");
        rollback(object, snapshot(snapshot).id());
    }

    /**
     * Lists an object's clones, which contain its data in snapshots, and its head. Ceph: IoCtx::list_snaps.
     *
     * @param object the object's name
     * @return the clones and the head
     * @throws RadosException with ENOENT if the object does not exist
     */
    public ListSnapsResponse listSnaps(Bytes object) {
        return await(() -> async.listSnaps(object));
    }

    /**
     * Runs the steps of a compound read atomically on one object. Ceph: rados_read_op_operate.
     *
     * @param object the object's name
     * @param operation the steps
     * @return the results of the steps
     * @throws RadosException with the error of the step that has failed
     */
    public OperationResult operate(Bytes object, ReadOperation operation) {
        return await(() -> async.operate(object, operation));
    }

    /**
     * Applies the steps of a compound write atomically to one object. Ceph: rados_write_op_operate.
     *
     * @param object the object's name
     * @param operation the steps
     * @return the results of the steps
     * @throws RadosException with the error of the step that has failed
     */
    public OperationResult operate(Bytes object, WriteOperation operation) {
        return await(() -> async.operate(object, operation));
    }

    /**
     * Lists the objects of this namespace in hash order. The stream fetches them page by page. Ceph:
     * rados_nobjects_list_open.
     *
     * @return a lazy stream, which throws {@link RadosException} if a page cannot be fetched
     */
    public Stream<ListedObject> objects() {
        return objects(ObjectCursor.START, ObjectCursor.END);
    }

    /**
     * Lists one of several slices of this namespace, which threads or processes can list in parallel. Each object is in
     * exactly one slice, also if the pool's PGs split or merge meanwhile. Ceph: rados_object_list_slice.
     *
     * @param slice the number of the slice, from 0
     * @param slices the number of all slices
     * @return a lazy stream, which throws {@link RadosException} if a page cannot be fetched
     * @throws IndexOutOfBoundsException unless {@code slice} is less than {@code slices}
     */
    public Stream<ListedObject> objects(int slice, int slices) {
        Objects.checkIndex(slice, slices);
        return objects(ObjectCursor.slice(slice, slices), ObjectCursor.slice(slice + 1, slices));
    }

    private Stream<ListedObject> objects(ObjectCursor from, ObjectCursor end) {
        AsyncIoCtx.Listing start = new AsyncIoCtx.Listing(List.of(), from);
        return pages(
                start,
                page -> !page.next().isEnd(),
                page -> await(() -> async.list(page.next(), end, LISTING_PAGE)),
                AsyncIoCtx.Listing::objects);
    }

    /**
     * Reads the pool's change events (records of client writes) after a position, from all namespaces. A pool records
     * events only if the metadata of its application {@code spirula} has the key {@code events}. The page is empty if
     * there are no new events.
     *
     * @param after the position after the last event that has been read
     * @param max the maximum number of events per PG
     * @return the events and the next position
     * @throws RadosException with ETIMEDOUT if the cluster does not answer, or with EPERM if the caps forbid the call
     */
    public EventPage events(EventPosition after, int max) {
        return await(() -> async.events(after, max));
    }

    /**
     * Acknowledges the pool's {@linkplain #events change events} (records of client writes) up to a position, so that
     * their space is freed. If a pool has several readers, pass the position of the slowest one.
     *
     * @param upTo the position after the last event that is no longer needed
     * @throws RadosException with ETIMEDOUT if the cluster does not answer, or with EPERM if the caps forbid the call
     */
    public void acknowledgeEvents(EventPosition upTo) {
        await(() -> async.acknowledgeEvents(upTo));
    }

    /**
     * Returns a lazy stream over the entries of a paginated listing. Each page is fetched when the previous one has
     * been consumed.
     */
    static <P, T> Stream<T> pages(
            P start, Predicate<P> hasNext, UnaryOperator<P> next, Function<P, Collection<T>> entries) {
        Stream<T> all = Stream.iterate(
                        Optional.of(start),
                        Optional::isPresent,
                        page -> page.filter(hasNext).map(next))
                .flatMap(page -> entries.apply(page.orElseThrow()).stream());
        // A parallel stream reads a thousand elements of its source ahead, so these must be entries and not pages.
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(all.iterator(), Spliterator.NONNULL), false);
    }

    private OmapPage nextPage(Bytes object, OmapPage before) {
        Bytes after = before.entries().keySet().stream().reduce(Bytes.EMPTY, (earlier, later) -> later);
        OmapPage page = await(() -> async.omap(object, after, OMAP_PAGE));
        return new OmapPage(page.entries(), page.more() && !page.entries().isEmpty());
    }

    /** Returns the stripe width in bytes of an erasure-coded pool without overwrites, and 0 for any other pool. */
    int appendAlignment() {
        PgPool pool = async.client.osdMap().pool(poolId());
        return pool == null || pool.isReplicated() || pool.has(PoolFlag.EC_OVERWRITES) ? 0 : pool.stripeWidth();
    }
}
