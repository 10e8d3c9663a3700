package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Futures;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolSnap;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.pg.ListWatchersResponse;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.LockType;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.pg.PgNlsResponse;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.librados.call.ArgumentChecks;
import io.spirula.librados.call.InFlightOpThrottle;
import io.spirula.librados.objecter.ObjectNotify;
import io.spirula.librados.objecter.Operation;
import io.spirula.librados.objecter.OperationTarget;
import java.nio.ByteBuffer;
import java.nio.ReadOnlyBufferException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An asynchronous I/O context for the objects of one pool. Every method returns a future, which fails with a
 * {@link RadosException} at the latest when the operation times out. If the client's limits of in-flight operations are
 * reached, the calling thread blocks until earlier operations complete. A call on the client's reactor never blocks:
 * its operation is queued instead, or fails with EAGAIN if 65,536 are. Reads of a client with an executor may be
 * queued, too.
 *
 * <p>Futures complete on the client's reactor unless the builder was given an executor: dependent actions must not
 * block there. The {@linkplain io.spirula.librados package} has the rules for arguments and for giving a call up.
 *
 * @see IoCtx the same operations, blocking
 */
public final class AsyncIoCtx {
    private static final Logger LOG = LoggerFactory.getLogger(AsyncIoCtx.class);

    private static final long MAX_OBJECT_BYTES = 128L << 20;
    /**
     * The namespace that stands for all namespaces in a listing. Source: include/rados/librados.h,
     * LIBRADOS_ALL_NSPACES.
     */
    static final Bytes ALL_NAMESPACES = Bytes.wrap(new byte[] {1});

    final RadosClient client;
    final PoolRef pool;
    final IoCtxSettings settings;
    final @Nullable Executor callbacks;

    /** The call of several steps to which the operations belong. Those that are unsent fail when it is given up. */
    final @Nullable CallFuture<?> series;

    /** The pool of an IoCtx. */
    record PoolRef(long id, String name) {}

    /** The name of an object in error messages, formatted only when there is an error. */
    private record LazyObjectLabel(Bytes object, PoolRef pool, Bytes namespace) {
        @Override
        public String toString() {
            return "object '" + object + "' in pool '" + pool.name + "'"
                    + (namespace.isEmpty() ? "" : " namespace '" + namespace + "'");
        }
    }

    AsyncIoCtx(RadosClient client, PoolRef pool, IoCtxSettings settings, @Nullable Executor callbacks) {
        this(client, pool, settings, callbacks, null);
    }

    private AsyncIoCtx(
            RadosClient client,
            PoolRef pool,
            IoCtxSettings settings,
            @Nullable Executor callbacks,
            @Nullable CallFuture<?> series) {
        this.series = series;
        this.client = client;
        this.pool = pool;
        this.settings = settings;
        this.callbacks = callbacks;
    }

    /**
     * Returns a view of this I/O context whose futures complete on the given executor, or on the reactor if it is null.
     */
    AsyncIoCtx completedBy(@Nullable Executor where) {
        return where == callbacks ? this : new AsyncIoCtx(client, pool, settings, where, series);
    }

    AsyncIoCtx with(IoCtxSettings other) {
        return new AsyncIoCtx(client, pool, other, callbacks, series);
    }

    /** Returns the context for the steps of a call, or for independent operations. They complete on the reactor. */
    AsyncIoCtx forStepsOf(@Nullable CallFuture<?> call) {
        return new AsyncIoCtx(client, pool, settings, null, call);
    }

    Duration timeout() {
        return settings.timeout();
    }

    private <T> CompletableFuture<T> call(Function<CallFuture<T>, CompletableFuture<T>> start) {
        return client.call(new CallFuture<>(client, callbacks), start);
    }

    private LazyObjectLabel what(Bytes object) {
        return new LazyObjectLabel(object, pool, settings.namespace());
    }

    /**
     * Writes a part of an object. Creates the object if it does not exist. Ceph: rados_aio_write.
     *
     * @param object the object's name
     * @param offset the first byte in the object
     * @param data the bytes to write
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> write(Bytes object, long offset, Bytes data) {
        return run(object, new WriteOperation().write(offset, data));
    }

    /**
     * Writes the remaining bytes of a buffer to a part of an object, and moves the buffer's position to its limit. The
     * bytes are copied, so the caller may reuse the buffer at once. Ceph: rados_aio_write.
     *
     * @param object the object's name
     * @param offset the first byte to write in the object
     * @param source the data
     * @return a future that completes when the write is durable
     */
    public CompletableFuture<Void> write(Bytes object, long offset, ByteBuffer source) {
        if (source.remaining() > MAX_OBJECT_BYTES) {
            return tooLarge(object);
        }
        byte[] data = new byte[source.remaining()];
        source.get(data);
        return write(object, offset, Bytes.wrap(data));
    }

    /**
     * Replaces all data of an object. Creates the object if it does not exist. Ceph: rados_aio_write_full.
     *
     * @param object the object's name
     * @param data the bytes to write
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> writeFull(Bytes object, Bytes data) {
        return run(object, new WriteOperation().writeFull(data));
    }

    /**
     * Appends data to an object. Creates the object if it does not exist. Ceph: rados_aio_append.
     *
     * @param object the object's name
     * @param data the bytes to write
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> append(Bytes object, Bytes data) {
        return run(object, new WriteOperation().append(data));
    }

    /**
     * Truncates an object, or extends it with zeros. Ceph: rados_trunc.
     *
     * @param object the object's name
     * @param size the new size in bytes
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> truncate(Bytes object, long size) {
        return run(object, new WriteOperation().truncate(size));
    }

    /**
     * Fills a range with zeros. Ceph: rados_write_op_zero.
     *
     * @param object the object's name
     * @param offset the first byte in the object
     * @param length the number of bytes
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> zero(Bytes object, long offset, long length) {
        return run(object, new WriteOperation().zero(offset, length));
    }

    /**
     * Creates an empty object. Ceph: rados_write_op_create.
     *
     * @param object the object's name
     * @param exclusive whether to fail with EEXIST if the object exists
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> create(Bytes object, boolean exclusive) {
        return run(object, new WriteOperation().create(exclusive));
    }

    /**
     * Removes an object. Fails with ENOENT if it does not exist. Ceph: rados_aio_remove.
     *
     * @param object the object's name
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> remove(Bytes object) {
        return run(object, new WriteOperation().remove());
    }

    /**
     * Sets an extended attribute. Creates the object if it does not exist. Ceph: rados_aio_setxattr.
     *
     * @param object the object's name
     * @param name the attribute's name
     * @param value the attribute's value
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> setXattr(Bytes object, String name, Bytes value) {
        return run(object, new WriteOperation().setXattr(name, value));
    }

    /**
     * Removes an extended attribute of an object. Ceph: rados_aio_rmxattr.
     *
     * @param object the object's name
     * @param name the attribute's name
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> removeXattr(Bytes object, String name) {
        return run(object, new WriteOperation().removeXattr(name));
    }

    /**
     * Sets omap entries of an object, and keeps its other entries. Creates the object if it does not exist. Ceph:
     * rados_write_op_omap_set.
     *
     * @param object the object's name
     * @param entries the values by key
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> setOmap(Bytes object, Map<Bytes, Bytes> entries) {
        return run(object, new WriteOperation().setOmap(entries));
    }

    /**
     * Reads up to {@code length} bytes from {@code offset} on, and fewer if the object ends before. A length of 0 reads
     * to the end of the object. Ceph: rados_aio_read.
     *
     * @param object the object's name
     * @param offset the first byte in the object
     * @param length the most bytes to read, or 0 for all
     * @return a future of the bytes
     */
    public CompletableFuture<Bytes> read(Bytes object, long offset, int length) {
        ReadOperation op = new ReadOperation();
        op.read(offset, length);
        return start(object, op, OsdOp.FLAG_READ, AsyncIoCtx::firstOutput);
    }

    /**
     * Reads a part of an object into the remaining space of a buffer, and advances the buffer's position. The caller
     * must not use the buffer until the future completes. Ceph: rados_aio_read.
     *
     * @param object the object's name
     * @param offset the first byte to read in the object
     * @param target the buffer, on the heap or direct
     * @return a future of the number of bytes read, which leave space in the buffer only at the object's end
     * @throws java.nio.ReadOnlyBufferException if the buffer is read-only
     */
    public CompletableFuture<Integer> read(Bytes object, long offset, ByteBuffer target) {
        if (target.isReadOnly()) {
            throw new ReadOnlyBufferException();
        }
        ReadOperation op = new ReadOperation();
        op.read(offset, Math.max(1, target.remaining())); // A length of 0 would read the whole object.
        return start(object, op, OsdOp.FLAG_READ, reply -> {
            Bytes data = firstOutput(reply);
            int length = Math.min(data.size(), target.remaining());
            target.put(data.backingArray(), data.backingOffset(), length);
            return length;
        });
    }

    /**
     * Reads the parts of a range that are allocated, and skips its holes. A part may contain zeros, too. Ceph:
     * IoCtx::aio_sparse_read.
     *
     * @param object the object's name
     * @param offset the first byte
     * @param length the most bytes to read; 0 reads nothing
     * @return a future of the parts, by their offsets in the object
     */
    public CompletableFuture<NavigableMap<Long, Bytes>> sparseRead(Bytes object, long offset, int length) {
        ReadOperation op = new ReadOperation();
        return one(object, op, op.sparseRead(offset, length));
    }

    /**
     * Returns an object's size and modification time. Fails with ENOENT if the object does not exist. Ceph:
     * rados_aio_stat2.
     *
     * @param object the object's name
     * @return a future of the size and the modification time
     */
    public CompletableFuture<ObjectStat> stat(Bytes object) {
        ReadOperation op = new ReadOperation();
        return one(object, op, op.stat());
    }

    /**
     * Reads an extended attribute. Fails with ENODATA if it does not exist. Ceph: rados_aio_getxattr.
     *
     * @param object the object's name
     * @param name the attribute's name
     * @return a future of the attribute's value
     */
    public CompletableFuture<Bytes> xattr(Bytes object, String name) {
        ReadOperation op = new ReadOperation();
        return one(object, op, op.xattr(name));
    }

    /**
     * Returns all extended attributes of an object by name. Ceph: rados_aio_getxattrs.
     *
     * @param object the object's name
     * @return a future of the values by name
     */
    public CompletableFuture<Map<Bytes, Bytes>> xattrs(Bytes object) {
        ReadOperation op = new ReadOperation();
        return one(object, op, op.xattrs());
    }

    /**
     * Reads a page of an object's omap. Ceph: rados_read_op_omap_get_vals2.
     *
     * @param object the object's name
     * @param after the key after which the page begins; empty for the first page
     * @param max the most entries in the page
     * @return a future of the entries in the order of their keys
     */
    public CompletableFuture<ReadOperation.OmapPage> omap(Bytes object, Bytes after, int max) {
        ReadOperation op = new ReadOperation();
        return one(object, op, op.omap(after, Bytes.EMPTY, max));
    }

    /**
     * Calls a method of an object class, which may change the object. Ceph: rados_aio_exec.
     *
     * @param object the object's name
     * @param objectClass the name of the object class, such as {@code lock}
     * @param method the name of its method
     * @param input the method's encoded arguments
     * @return a future of the method's output
     */
    public CompletableFuture<Bytes> exec(Bytes object, String objectClass, String method, Bytes input) {
        ReadOperation op = new ReadOperation();
        return one(object, op, op.exec(objectClass, method, input));
    }

    /**
     * Registers a watch: {@code handler} gets every notification of the object's watchers from now on. The object must
     * exist. Ceph: rados_aio_watch2.
     *
     * @param object the object's name
     * @param handler gets the notifications
     * @return a future of the watch, which the caller must close
     */
    public CompletableFuture<Watch> watch(Bytes object, WatchHandler handler) {
        return watch(object, handler, Duration.ZERO);
    }

    /**
     * Registers a watch on an object, with an explicit watch timeout. Ceph: rados_aio_watch2.
     *
     * @param object the object's name
     * @param handler gets the notifications
     * @param watchTimeout the time after which the cluster ends the watch if this client is silent; zero for the
     *     cluster's default (osd_client_watch_timeout)
     * @return a future of the watch, which the caller must close
     */
    public CompletableFuture<Watch> watch(Bytes object, WatchHandler handler, Duration watchTimeout) {
        Objects.requireNonNull(handler, "handler");
        ArgumentChecks.timeout(watchTimeout);
        if (object.isEmpty()) {
            return failed(Errno.EINVAL, "an object needs a name");
        }
        ThrottledCall<Watch> call =
                throttledCall(object, OsdOp.FLAG_WRITE | (settings.fullTry() ? OsdOp.FLAG_FULL_TRY : 0), 0);
        var unused = call.releasing(Watch::withdraw);
        return begin(call, () -> {
            Watch watch = new Watch(this, target(object), call.what, watchTimeout, handler);
            call.onGivingUp(watch::withdraw);
            return watch.registered;
        });
    }

    /**
     * Notifies all watchers of an object and waits for their replies, up to client_notify_timeout. Ceph:
     * rados_aio_notify.
     *
     * @param object the object's name
     * @param payload the data for the watchers
     * @return a future of the replies, and the watchers that did not reply
     */
    public CompletableFuture<NotifyReplies> notify(Bytes object, Bytes payload) {
        return notify(object, payload, client.settings.notifyTimeout);
    }

    /**
     * Notifies all watchers of an object. Watchers that have not replied within the timeout are listed in the result;
     * they do not cause an error. Ceph: rados_aio_notify.
     *
     * @param object the object's name
     * @param payload the data for the watchers
     * @param notifyTimeout the time to wait for the watchers, in whole seconds and at least one
     * @return a future of the replies, and the watchers that did not reply
     */
    public CompletableFuture<NotifyReplies> notify(Bytes object, Bytes payload, Duration notifyTimeout) {
        if (object.isEmpty()) {
            return failed(Errno.EINVAL, "an object needs a name");
        }
        int seconds = Math.clamp(ArgumentChecks.timeout(notifyTimeout).toSeconds(), 1, Integer.MAX_VALUE);
        ObjectNotify.NotifyRequest question =
                new ObjectNotify.NotifyRequest(payload, seconds, timeout().plus(Duration.ofSeconds(seconds)));
        ThrottledCall<NotifyReplies> call = throttledCall(object, OsdOp.FLAG_READ, payload.size());
        return begin(call, () -> {
            CompletableFuture<NotifyReplies> replies = new CompletableFuture<>();
            ObjectNotify notify = client.objecter
                    .lingers()
                    .notify(target(object), question, new ObjectNotify.Listener() {
                        @Override
                        public boolean maySend() {
                            return call.mayChange();
                        }

                        @Override
                        public void completed(NotifyReplies all) {
                            replies.complete(all);
                        }

                        @Override
                        public void failed(int errno, String reason) {
                            replies.completeExceptionally(client.lingerException(errno, reason)
                                    .written(errno == Errno.ETIMEDOUT || client.isClosed()));
                        }
                    });
            call.onGivingUp(notify::end);
            return replies;
        });
    }

    /**
     * Lists the clients that watch an object. Ceph: IoCtx::list_watchers.
     *
     * @param object the object's name
     * @return a future of the watchers
     */
    public CompletableFuture<List<ListWatchersResponse.Watcher>> listWatchers(Bytes object) {
        ReadOperation op = new ReadOperation();
        return one(object, op, op.listWatchers());
    }

    /**
     * Takes an advisory lock for one locker. Creates the object if it does not exist. Fails with EBUSY if another
     * locker holds the lock. Ceph: rados_lock_exclusive.
     *
     * @param object the object's name
     * @param request the lock's name, and how it is taken
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> lockExclusive(Bytes object, LockRequest request) {
        return lockUnlessGivenUp(object, LockType.EXCLUSIVE, request);
    }

    /**
     * Takes an advisory lock that several lockers can hold. Creates the object if it does not exist. Fails with EBUSY
     * if the lock is held exclusively or with another tag. Ceph: rados_lock_shared.
     *
     * @param object the object's name
     * @param request the lock's name, and how it is taken
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> lockShared(Bytes object, LockRequest request) {
        return lockUnlessGivenUp(object, LockType.SHARED, request);
    }

    /** Releases a new lock that arrives too late. A renewal stays, because its caller may have held the lock before. */
    private CompletableFuture<Void> lockUnlessGivenUp(Bytes object, LockType type, LockRequest request) {
        Objects.requireNonNull(object, "object");
        if (request.renewal() != LockRequest.Renewal.FORBIDDEN || series != null) {
            return lock(object, type, request);
        }
        CallFuture<Void> call = new CallFuture<Void>(client, callbacks)
                .releasing(late -> Futures.whenDone(unlock(object, request.name(), request.cookie()), (done, error) -> {
                    if (error != null) {
                        LOG.warn("cannot release the abandoned lock '{}': {}", request.name(), error.getMessage());
                    }
                }));
        call.follow(() -> forStepsOf(call).lock(object, type, request));
        return call;
    }

    CompletableFuture<Void> lock(Bytes object, LockType type, LockRequest request) {
        WriteOperation op = new WriteOperation();
        op.isUnthrottled = request.renewal() == LockRequest.Renewal.REQUIRED;
        if (request.existing()) {
            op.assertExists();
        }
        op.exec("lock", "lock", lockInput(out -> request.encode(type, out)));
        return run(object, op);
    }

    /**
     * Releases a lock of this client. Fails with ENOENT if this client does not hold it with this cookie. Ceph:
     * rados_aio_unlock.
     *
     * @param object the object's name
     * @param name the lock's name
     * @param cookie the cookie with which the lock was taken
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> unlock(Bytes object, String name, String cookie) {
        return callLock(object, "unlock", out -> out.string(name).string(cookie));
    }

    /**
     * Releases a lock that any client holds. Fails with ENOENT if {@code locker} does not hold it. Ceph:
     * rados_break_lock.
     *
     * @param object the object's name
     * @param name the lock's name
     * @param locker the locker, from {@link #lockInfo}
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> breakLock(Bytes object, String name, LockInfo.LockerId locker) {
        Consumer<Encoder> input =
                out -> out.string(name).put(EntityId.CODEC, locker.client()).bytes(locker.cookie());
        return callLock(object, "break_lock", input);
    }

    private CompletableFuture<Void> callLock(Bytes object, String method, Consumer<Encoder> input) {
        WriteOperation op = new WriteOperation();
        op.exec("lock", method, lockInput(input));
        return run(object, op);
    }

    static Bytes lockInput(Consumer<Encoder> fields) {
        return new Encoder().struct(1, 1, fields).toBytes();
    }

    /**
     * Returns the type and the lockers of a lock. It has no lockers if it is free or was never taken. Ceph:
     * rados_list_lockers.
     *
     * @param object the object's name
     * @param name the lock's name
     * @return a future of the lock's type and lockers
     */
    public CompletableFuture<LockInfo> lockInfo(Bytes object, String name) {
        ReadOperation op = new ReadOperation();
        Step<Bytes> info = op.exec("lock", "get_info", lockInput(out -> out.string(name)));
        return start(
                object, op, OsdOp.FLAG_READ, reply -> LockInfo.CODEC.fromBytes(new OperationResult(reply).get(info)));
    }

    /**
     * Takes a lock like {@link #lockExclusive}, and renews it until the returned {@link HeldLock} is closed. If
     * renewals stop, the lock expires after the request's duration, or after 30 s if that is zero. A request without a
     * cookie gets one that is unique within this client. Cancelling the future releases the lock. Ceph:
     * rados_lock_exclusive.
     *
     * @param object the object's name
     * @param request the lock's name, and how it is taken
     * @return a future of the lock, which the caller must close
     */
    public CompletableFuture<HeldLock> holdExclusive(Bytes object, LockRequest request) {
        return hold(object, LockType.EXCLUSIVE, request);
    }

    /**
     * Takes a lock like {@link #lockShared}, and renews it like {@link #holdExclusive}. Ceph: rados_lock_shared.
     *
     * @param object the object's name
     * @param request the lock's name, and how it is taken
     * @return a future of the lock, which the caller must close
     */
    public CompletableFuture<HeldLock> holdShared(Bytes object, LockRequest request) {
        return hold(object, LockType.SHARED, request);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A lock that cannot be released expires.
    private CompletableFuture<HeldLock> hold(Bytes object, LockType type, LockRequest request) {
        Objects.requireNonNull(object, "object");
        Objects.requireNonNull(request, "request");
        return client.call(
                new CallFuture<HeldLock>(client, callbacks).releasing(HeldLock::closeAsync),
                call -> HeldLock.take(
                        forStepsOf(series != null && call.mayChange() ? series : call), object, type, request));
    }

    /**
     * Takes a snapshot of the whole pool. Fails with EEXIST if the pool has one with this name, and with EINVAL if its
     * snapshots are self-managed. Ceph: rados_ioctx_snap_create.
     *
     * @param name the snapshot's name
     * @return a future of the new snapshot
     */
    public CompletableFuture<PoolSnap> createSnapshot(String name) {
        Objects.requireNonNull(name, "name");
        return call(call -> client.newestMap().thenCompose(map -> {
            if (find(map, name).isPresent()) {
                throw RadosException.of(Errno.EEXIST, what(name));
            }
            return client.changePool(call, PoolOp.CREATE_SNAP, pool.id, 0, name, what(name))
                    .thenCompose(reply -> findSnapshot(name));
        }));
    }

    /**
     * Returns a snapshot of the whole pool. Fails with ENOENT if it does not exist. Ceph: rados_ioctx_snap_lookup.
     *
     * @param name the snapshot's name
     * @return a future of the snapshot
     */
    public CompletableFuture<PoolSnap> snapshot(String name) {
        Objects.requireNonNull(name, "name");
        return call(call -> findSnapshot(name));
    }

    private CompletableFuture<PoolSnap> findSnapshot(String name) {
        return client.mapWith(map -> find(map, name).isPresent())
                .thenApply(map -> find(map, name).orElseThrow(() -> RadosException.of(Errno.ENOENT, what(name))));
    }

    private Optional<PoolSnap> find(OsdMap map, String snapshot) {
        return snapshots(map).stream().filter(s -> s.name().equals(snapshot)).findFirst();
    }

    /** Returns the snapshots of the whole pool that the newest OSD map has, oldest first. */
    List<PoolSnap> snapshots(OsdMap map) {
        PgPool settingsOfPool = map.pool(pool.id);
        return settingsOfPool == null
                ? List.of()
                : List.copyOf(settingsOfPool.snaps().values());
    }

    private String what(String snapshot) {
        return "snapshot '" + snapshot + "' of pool '" + pool.name + "'";
    }

    /**
     * Removes a snapshot of the whole pool. Fails with ENOENT if it does not exist. Ceph: rados_ioctx_snap_remove.
     *
     * @param name the snapshot's name
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> removeSnapshot(String name) {
        Objects.requireNonNull(name, "name");
        return call(call -> findSnapshot(name)
                .thenCompose(s -> client.changePool(call, PoolOp.DELETE_SNAP, pool.id, 0, name, what(name)))
                .thenAccept(reply -> {}));
    }

    /**
     * Creates a self-managed snapshot and returns its id. The snapshot preserves each object as it is before the
     * object's first write whose {@link SnapContext} includes this id. Fails with EINVAL if the pool uses pool
     * snapshots. Ceph: rados_ioctx_selfmanaged_snap_create.
     *
     * @return a future of the snapshot's id
     */
    @SuppressWarnings("FutureReturnValueIgnored") // An id that no snap context has keeps no data.
    public CompletableFuture<Long> createSelfManagedSnapshot() {
        String what = "a snapshot in pool '" + pool.name + "'";
        return client.call(
                new CallFuture<Long>(client, callbacks).releasing(this::removeSelfManagedSnapshot),
                call -> client.changePool(
                                call,
                                PoolOp.CREATE_UNMANAGED_SNAP,
                                pool.id,
                                0,
                                settings.namespace().utf8(),
                                what)
                        .thenApply(
                                reply -> new Decoder(Objects.requireNonNullElse(reply.response(), Bytes.EMPTY)).u64()));
    }

    /**
     * Removes a self-managed snapshot. The cluster deletes its data. Ceph: rados_ioctx_selfmanaged_snap_remove.
     *
     * @param snapshot the snapshot's id
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> removeSelfManagedSnapshot(long snapshot) {
        String what = "snapshot " + Long.toUnsignedString(snapshot) + " in pool '" + pool.name + "'";
        return call(call -> client.changePool(
                        call,
                        PoolOp.DELETE_UNMANAGED_SNAP,
                        pool.id,
                        snapshot,
                        settings.namespace().utf8(),
                        what)
                .thenAccept(reply -> {}));
    }

    /**
     * Rolls an object back to a snapshot. Removes the object if it did not exist then. Ceph:
     * rados_ioctx_selfmanaged_snap_rollback.
     *
     * @param object the object's name
     * @param snapshot the snapshot's id
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> rollback(Bytes object, long snapshot) {
        return run(object, new WriteOperation().rollback(snapshot));
    }

    /**
     * Lists an object's clones, which contain its data in snapshots, and its head. Ceph: IoCtx::list_snaps.
     *
     * @param object the object's name
     * @return a future of the clones and the head
     */
    public CompletableFuture<ListSnapsResponse> listSnaps(Bytes object) {
        ReadOperation op = new ReadOperation();
        Step<ListSnapsResponse> snaps = op.listSnaps();
        return with(settings.atSnapshot(ObjectId.SNAPDIR)).one(object, op, snaps);
    }

    /**
     * Runs the steps of a compound read atomically on one object. Ceph: rados_aio_read_op_operate.
     *
     * @param object the object's name
     * @param operation the steps
     * @return a future of the results of the steps
     */
    public CompletableFuture<OperationResult> operate(Bytes object, ReadOperation operation) {
        return start(object, operation, OsdOp.FLAG_READ, OperationResult::new);
    }

    /**
     * Applies the steps of a compound write atomically to one object. Ceph: rados_aio_write_op_operate.
     *
     * @param object the object's name
     * @param operation the steps
     * @return a future of the results of the steps
     */
    public CompletableFuture<OperationResult> operate(Bytes object, WriteOperation operation) {
        return operate(object, operation, 0);
    }

    CompletableFuture<OperationResult> operate(Bytes object, WriteOperation operation, int flags) {
        return start(object, operation, OsdOp.FLAG_WRITE | flags, OperationResult::new);
    }

    private CompletableFuture<Void> run(Bytes object, WriteOperation operation) {
        return start(object, operation, OsdOp.FLAG_WRITE, AsyncIoCtx::nothing);
    }

    private <T> CompletableFuture<T> one(Bytes object, ReadOperation operation, Step<T> step) {
        return start(object, operation, OsdOp.FLAG_READ, reply -> new OperationResult(reply).get(step));
    }

    @SuppressWarnings("NullAway") // the only value of Void
    private static Void nothing(OsdOpReply reply) {
        return null;
    }

    OperationTarget.OfObject target(Bytes object) {
        return new OperationTarget.OfObject(pool.id, settings.namespace(), settings.locatorKey(), object);
    }

    private static Bytes firstOutput(OsdOpReply reply) {
        return reply.ops().isEmpty() ? Bytes.EMPTY : reply.ops().get(0).output();
    }

    private <T> CompletableFuture<T> start(
            Bytes object, ObjectOperation<?> operation, int flags, Function<OsdOpReply, T> read) {
        if (object.isEmpty()) {
            return failed(Errno.EINVAL, "an object needs a name");
        }
        if (operation.inputBytes > MAX_OBJECT_BYTES) {
            return tooLarge(object);
        }
        boolean isWrite = (flags & OsdOp.FLAG_WRITE) != 0;
        if (isWrite && settings.snapshot() != ObjectId.HEAD) {
            return failed(Errno.EROFS, "a snapshot can't be changed: " + what(object));
        }
        Object what =
                operation.lastCall.isEmpty() ? what(object) : what(object) + ", in a call of " + operation.lastCall;
        int ofSettings = isWrite
                ? settings.fullTry() ? OsdOp.FLAG_FULL_TRY : 0
                : settings.readPolicy() != ReadPolicy.PRIMARY && operation.suitsReplicas()
                        ? settings.readPolicy().flag
                        : 0;
        return submit(target(object), what, operation, flags | ofSettings, read);
    }

    private <T> CompletableFuture<T> tooLarge(Bytes object) {
        return failed(Errno.EFBIG, "an object holds at most 128 MiB, but a Striper stores any size: " + what(object));
    }

    private <T> CompletableFuture<T> submit(
            OperationTarget where, Object what, ObjectOperation<?> steps, int flags, Function<OsdOpReply, T> read) {
        if (client.isClosed()) {
            return CompletableFuture.failedFuture(RadosClient.closedException());
        }
        boolean isWrite = (flags & OsdOp.FLAG_WRITE) != 0;
        InFlightOpThrottle.Permit permit = client.throttle.permit(
                where,
                steps.isUnthrottled ? InFlightOpThrottle.Kind.EXEMPT : kind(flags),
                steps.readsToEnd || steps.outputBytes > MAX_OBJECT_BYTES
                        ? InFlightOpThrottle.UNKNOWN_SIZE
                        : steps.inputBytes + steps.outputBytes);
        OperationFuture<T> call = new OperationFuture<>(this, what, permit, isWrite || !steps.lastCall.isEmpty(), read);
        if (!client.listeners.isEmpty()) {
            Bytes object = where instanceof OperationTarget.OfObject o ? o.name() : Bytes.EMPTY;
            call.observe(new OperationListener.Request(
                    steps.name(), pool.name, where.namespace(), object, steps.inputBytes));
        }
        SnapContext snaps = isWrite ? settings.snapContext() : SnapContext.EMPTY;
        Instant mtime = isWrite ? client.reactor.clock().now() : Instant.EPOCH;
        Operation operation =
                new Operation(where, List.copyOf(steps.ops), flags, snaps, settings.snapshot(), mtime, timeout(), call);
        call.submit(operation, timeout());
        return call;
    }

    private InFlightOpThrottle.Kind kind(int flags) {
        if ((flags & OsdOp.FLAG_WRITE) == 0) {
            return callbacks == null ? InFlightOpThrottle.Kind.READ : InFlightOpThrottle.Kind.READ_FOR_EXECUTOR;
        }
        return (flags & (OsdOp.FLAG_FULL_TRY | OsdOp.FLAG_FULL_FORCE)) == 0
                ? InFlightOpThrottle.Kind.WRITE
                : InFlightOpThrottle.Kind.WRITE_DESPITE_FULL;
    }

    private <T> ThrottledCall<T> throttledCall(Bytes object, int flags, long sizeBytes) {
        return new ThrottledCall<>(
                client, callbacks, what(object), client.throttle.permit(target(object), kind(flags), sizeBytes));
    }

    /** Starts a watch or a notification, which counts against the throttle until its future completes. */
    private <T> CompletableFuture<T> begin(ThrottledCall<T> call, Supplier<CompletableFuture<T>> start) {
        if (client.isClosed()) {
            return CompletableFuture.failedFuture(RadosClient.closedException());
        }
        call.admit(
                timeout(), () -> call.follow(() -> start.get().whenComplete((value, error) -> call.permit.release())));
        return call;
    }

    private static <T> CompletableFuture<T> failed(int errno, String what) {
        return CompletableFuture.failedFuture(RadosException.of(errno, what));
    }

    /**
     * Reads the pool's change events (records of client writes) after a position, from all namespaces. A pool records
     * events only if the metadata of its application {@code spirula} has the key {@code events}. The page is empty if
     * there are no new events.
     *
     * @param after the position after the last event that has been read
     * @param max the maximum number of events per PG
     * @return a future of the events and the next position
     */
    public CompletableFuture<EventPage> events(EventPosition after, int max) {
        if (max <= 0) {
            throw new IllegalArgumentException("max is " + max);
        }
        Objects.requireNonNull(after, "after");
        return call(call -> new PoolEventReader(forStepsOf(call), max).read(after));
    }

    /**
     * Acknowledges the pool's {@linkplain #events change events} (records of client writes) up to a position, so that
     * their space is freed. If a pool has several readers, pass the position of the slowest one.
     *
     * @param upTo the position after the last event that is no longer needed
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> acknowledgeEvents(EventPosition upTo) {
        Objects.requireNonNull(upTo, "upTo");
        return call(call -> new PoolEventReader(forStepsOf(call), 1).acknowledge(upTo));
    }

    /**
     * One page of a listing, and the position of the next one.
     *
     * @param objects the objects; a page before the end may be empty
     * @param next the position of the next page
     */
    public record Listing(List<ListedObject> objects, ObjectCursor next) {}

    /**
     * Lists up to {@code max} objects of this namespace from the cursor on. Objects that are created or removed
     * meanwhile may be missing or included. OSDs cannot list a snapshot. The listing always contains the current
     * objects, and the deleted objects that still exist in a snapshot. Ceph: rados_object_list.
     *
     * @param from the position at which the page begins
     * @param max the most entries in the page
     * @return a future of the page
     */
    public CompletableFuture<Listing> list(ObjectCursor from, int max) {
        return list(OsdOpCode.PGNLS, Bytes.EMPTY, from, max, page -> page);
    }

    /**
     * Lists one page of a slice of this namespace. Ceph: rados_object_list.
     *
     * @param from the position at which the page begins, from {@link ObjectCursor#slice} or from the previous page
     * @param end the position before which the slice ends
     * @param max the most objects in the page
     * @return a future of the page. Its next position {@linkplain ObjectCursor#isEnd is the end} after the last page.
     */
    public CompletableFuture<Listing> list(ObjectCursor from, ObjectCursor end, int max) {
        if (from.rank() >= end.rank() && !end.isEnd() || from.isEnd()) {
            return CompletableFuture.completedFuture(new Listing(List.of(), ObjectCursor.END));
        }
        return list(OsdOpCode.PGNLS, Bytes.EMPTY, from, max, page -> {
            PgPool hashes = client.osdMap().pool(pool.id);
            if (page.next.rank() < end.rank() || hashes == null) {
                return page;
            }
            List<ListedObject> inside = new ArrayList<>(page.objects);
            inside.removeIf(o -> ObjectCursor.rank(
                            hashes.hashKey(o.locatorKey().isEmpty() ? o.name() : o.locatorKey(), o.namespace()))
                    >= end.rank());
            return new Listing(inside, ObjectCursor.END);
        });
    }

    /**
     * Lists the objects that have the same locator key as the cursor's position. Only Spirula's OSDs support this
     * filter.
     */
    CompletableFuture<Listing> listByLocatorKey(ObjectCursor from, int max) {
        Bytes filter =
                new Encoder().string("").string("").string("neighbours").toBytes(); // without a class and a method
        return list(OsdOpCode.PGNLS_FILTER, filter, from, max, page -> page);
    }

    private CompletableFuture<Listing> list(
            OsdOpCode code, Bytes filter, ObjectCursor from, int max, UnaryOperator<Listing> trim) {
        ArgumentChecks.notNegative(max, "max");
        Bytes cookie = Bytes.concat(List.of(filter, ObjectId.CODEC.toBytes(from.positionIn(pool.id))));
        ObjectOp op =
                new ObjectOp(code, new ObjectOpArgs.PgList(max, client.osdMap().epoch()), cookie);
        var pg = new OperationTarget.OfPg(pool.id, settings.namespace(), from.position.hash());
        int flags = OsdOp.FLAG_READ | OsdOp.FLAG_PGOP | OsdOp.FLAG_IGNORE_OVERLAY;
        String what = "listing pool '" + pool.name + "'";
        return with(settings.atSnapshot(ObjectId.HEAD))
                .submit(pg, what, new ReadOperation().add(op), flags, reply -> trim.apply(readListing(reply)));
    }

    private static Listing readListing(OsdOpReply reply) {
        PgNlsResponse page = PgNlsResponse.CODEC.fromBytes(firstOutput(reply));
        List<ListedObject> objects = new ArrayList<>(page.entries().size());
        page.entries().forEach(e -> objects.add(new ListedObject(e.namespace(), e.name(), e.locator())));
        return new Listing(objects, new ObjectCursor(page.handle()));
    }
}
