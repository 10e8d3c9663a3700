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
import java.nio.file.OpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    /** Returns the same pool with asynchronous calls. */
    public AsyncIoCtx async() {
        return async.completedBy(async.client.callbacks);
    }

    public long poolId() {
        return async.pool.id();
    }

    public String poolName() {
        return async.pool.name();
    }

    public Bytes namespace() {
        return async.settings.namespace();
    }

    /** Returns an IoCtx for the objects of one namespace of this pool; empty for the default one. */
    public IoCtx withNamespace(Bytes namespace) {
        return with(async.settings.withNamespace(namespace));
    }

    public IoCtx withNamespace(String namespace) {
        return withNamespace(Bytes.of(namespace));
    }

    /** Returns an IoCtx for the objects of all namespaces. Only {@link #objects} works on it. */
    public IoCtx withAllNamespaces() {
        return withNamespace(AsyncIoCtx.ALL_NAMESPACES);
    }

    /**
     * Returns an IoCtx whose objects are placed by {@code key} instead of their names, so that they are in one
     * placement group.
     */
    public IoCtx withLocatorKey(Bytes key) {
        return with(async.settings.withLocatorKey(key));
    }

    /** Returns an IoCtx with another timeout for every call. */
    public IoCtx withTimeout(Duration timeout) {
        return with(async.settings.withTimeout(timeout));
    }

    /**
     * Returns an IoCtx that reads the objects as they were in a snapshot. Its writes fail with EROFS. Objects that did
     * not exist then fail with ENOENT.
     */
    public IoCtx atSnapshot(long snapshot) {
        return with(async.settings.atSnapshot(snapshot));
    }

    /**
     * Returns an IoCtx that reads from a snapshot of the whole pool.
     *
     * @throws RadosException with ENOENT if the snapshot does not exist
     */
    public IoCtx atSnapshot(String name) {
        return atSnapshot(snapshot(name).id());
    }

    /**
     * Returns an IoCtx whose writes preserve the data of self-managed snapshots.
     *
     * @throws RadosException with EINVAL if the snapshot ids are not in descending order, or one is greater than the
     *     context's sequence number
     */
    public IoCtx withSnapContext(SnapContext context) {
        if (!context.isValid()) {
            throw new RadosException(Errno.EINVAL, "invalid snap context: " + context);
        }
        return with(async.settings.withSnapContext(context));
    }

    private IoCtx with(IoCtxSettings settings) {
        return new IoCtx(async.with(settings));
    }

    <T> T await(Supplier<CompletableFuture<T>> start) {
        return async.client.await(start, async.timeout());
    }

    /** Writes a part of an object. Creates the object if it does not exist. */
    public void write(Bytes object, long offset, Bytes data) {
        await(() -> async.write(object, offset, data));
    }

    /** Works like {@link #write(Bytes, long, Bytes)}, with a UTF-8 object name. Copies {@code data}. */
    public void write(String object, long offset, byte[] data) {
        write(Bytes.of(object), offset, Bytes.copyOf(data));
    }

    /** Replaces all data of an object. Creates the object if it does not exist. */
    public void writeFull(Bytes object, Bytes data) {
        await(() -> async.writeFull(object, data));
    }

    /** Works like {@link #writeFull(Bytes, Bytes)}, with a UTF-8 object name. Copies {@code data}. */
    public void writeFull(String object, byte[] data) {
        writeFull(Bytes.of(object), Bytes.copyOf(data));
    }

    /** Appends data to an object. Creates the object if it does not exist. */
    public void append(Bytes object, Bytes data) {
        await(() -> async.append(object, data));
    }

    /** Works like {@link #append(Bytes, Bytes)}, with a UTF-8 object name. Copies {@code data}. */
    public void append(String object, byte[] data) {
        append(Bytes.of(object), Bytes.copyOf(data));
    }

    /** Truncates an object, or extends it with zeros, to {@code size} bytes. */
    public void truncate(Bytes object, long size) {
        await(() -> async.truncate(object, size));
    }

    /** Fills a range with zeros. */
    public void zero(Bytes object, long offset, long length) {
        await(() -> async.zero(object, offset, length));
    }

    /**
     * Creates an empty object.
     *
     * @param exclusive whether to fail with EEXIST if the object exists
     */
    public void create(Bytes object, boolean exclusive) {
        await(() -> async.create(object, exclusive));
    }

    /**
     * Removes an object.
     *
     * @throws RadosException with ENOENT if it does not exist
     */
    public void remove(Bytes object) {
        await(() -> async.remove(object));
    }

    /** Works like {@link #remove(Bytes)}, with a UTF-8 object name. */
    public void remove(String object) {
        remove(Bytes.of(object));
    }

    /**
     * Reads up to {@code length} bytes from {@code offset} on, and fewer if the object ends before. A length of 0 reads
     * to the end of the object.
     */
    public Bytes read(Bytes object, long offset, int length) {
        return await(() -> async.read(object, offset, length));
    }

    /** Reads a whole object atomically. */
    public byte[] read(String object) {
        return read(Bytes.of(object), 0, 0).toArray();
    }

    /**
     * Returns an object's size and modification time.
     *
     * @throws RadosException with ENOENT if the object does not exist
     */
    public ObjectStat stat(Bytes object) {
        return await(() -> async.stat(object));
    }

    /** Works like {@link #stat(Bytes)}, with a UTF-8 object name. */
    public ObjectStat stat(String object) {
        return stat(Bytes.of(object));
    }

    /**
     * Reads an extended attribute.
     *
     * @throws RadosException with ENODATA if it does not exist
     */
    public Bytes xattr(Bytes object, String name) {
        return await(() -> async.xattr(object, name));
    }

    /** Returns all extended attributes of an object by name. */
    public Map<Bytes, Bytes> xattrs(Bytes object) {
        return await(() -> async.xattrs(object));
    }

    /** Sets an extended attribute. Creates the object if it does not exist. */
    public void setXattr(Bytes object, String name, Bytes value) {
        await(() -> async.setXattr(object, name, value));
    }

    /** Removes an extended attribute of an object. */
    public void removeXattr(Bytes object, String name) {
        await(() -> async.removeXattr(object, name));
    }

    /** Reads an object's whole omap, page by page. */
    public Map<Bytes, Bytes> omap(Bytes object) {
        TreeMap<Bytes, Bytes> all = new TreeMap<>();
        omapEntries(object).forEach(entry -> all.put(entry.getKey(), entry.getValue()));
        return all;
    }

    /**
     * Returns an object's omap in the order of the keys. The stream fetches it page by page, in constant memory.
     * Entries that change meanwhile are seen in their old or in their new state.
     */
    public Stream<Map.Entry<Bytes, Bytes>> omapEntries(Bytes object) {
        return pages(
                new OmapPage(Map.of(), true),
                OmapPage::more,
                page -> nextPage(object, page),
                page -> page.entries().entrySet());
    }

    /** Sets omap entries of an object, and keeps its other entries. Creates the object if it does not exist. */
    public void setOmap(Bytes object, Map<Bytes, Bytes> entries) {
        await(() -> async.setOmap(object, entries));
    }

    /** Calls a method of an object class, which may change the object. */
    public Bytes exec(Bytes object, String objectClass, String method, Bytes input) {
        return await(() -> async.exec(object, objectClass, method, input));
    }

    /**
     * Registers a watch: {@code handler} gets every {@linkplain #notify notification} of the object's watchers until
     * the watch is closed. The watch survives failures of OSDs.
     *
     * @throws RadosException with ENOENT if the object does not exist
     */
    public Watch watch(Bytes object, WatchHandler handler) {
        return await(() -> async.watch(object, handler));
    }

    public Watch watch(String object, WatchHandler handler) {
        return watch(Bytes.of(object), handler);
    }

    /**
     * Registers a watch on an object, with an explicit watch timeout.
     *
     * @param watchTimeout the time after which the cluster ends the watch if this client is silent; zero for the
     *     cluster's default (osd_client_watch_timeout)
     */
    public Watch watch(Bytes object, WatchHandler handler, Duration watchTimeout) {
        return await(() -> async.watch(object, handler, watchTimeout));
    }

    /** Notifies all watchers of an object and waits for their replies, up to client_notify_timeout. */
    public NotifyReplies notify(Bytes object, Bytes payload) {
        return notify(object, payload, async.client.settings.notifyTimeout);
    }

    public NotifyReplies notify(String object, byte[] payload) {
        return notify(Bytes.of(object), Bytes.copyOf(payload));
    }

    /**
     * Notifies all watchers of an object. Watchers that have not replied within the timeout are listed in the result;
     * they do not cause an error.
     */
    public NotifyReplies notify(Bytes object, Bytes payload, Duration notifyTimeout) {
        return async.client.await(
                () -> async.notify(object, payload, notifyTimeout),
                async.timeout().plus(notifyTimeout));
    }

    /** Lists the clients that watch an object. */
    public List<ListWatchersResponse.Watcher> listWatchers(Bytes object) {
        return await(() -> async.listWatchers(object));
    }

    /**
     * Takes an advisory lock for one locker. Creates the object if it does not exist.
     *
     * @throws RadosException with EBUSY if another locker holds the lock
     */
    public void lockExclusive(Bytes object, LockRequest request) {
        await(() -> async.lockExclusive(object, request));
    }

    /**
     * Takes an advisory lock that several lockers can hold. Creates the object if it does not exist.
     *
     * @throws RadosException with EBUSY if the lock is held exclusively or with another tag
     */
    public void lockShared(Bytes object, LockRequest request) {
        await(() -> async.lockShared(object, request));
    }

    /**
     * Releases a lock of this client.
     *
     * @throws RadosException with ENOENT if this client does not hold it with this cookie
     */
    public void unlock(Bytes object, String name, String cookie) {
        await(() -> async.unlock(object, name, cookie));
    }

    /**
     * Releases a lock that any client holds.
     *
     * @throws RadosException with ENOENT if {@code locker} does not hold it
     */
    public void breakLock(Bytes object, String name, LockInfo.LockerId locker) {
        await(() -> async.breakLock(object, name, locker));
    }

    /** Returns the type and the lockers of a lock. It has no lockers if it is free or was never taken. */
    public LockInfo lockInfo(Bytes object, String name) {
        return await(() -> async.lockInfo(object, name));
    }

    /**
     * Takes a lock like {@link #lockExclusive}, and renews it until the returned {@link HeldLock} is closed. If
     * renewals stop, the lock expires after the request's duration, or after 30 s if that is zero. A request without a
     * cookie gets one that is unique within this client.
     */
    public HeldLock holdExclusive(Bytes object, LockRequest request) {
        return await(() -> async.holdExclusive(object, request));
    }

    /** Takes a lock like {@link #lockShared}, and renews it like {@link #holdExclusive}. */
    public HeldLock holdShared(Bytes object, LockRequest request) {
        return await(() -> async.holdShared(object, request));
    }

    /**
     * Takes a snapshot of the whole pool.
     *
     * @throws RadosException with EEXIST if the pool has one with this name, or with EINVAL if its snapshots are
     *     self-managed
     */
    public PoolSnap createSnapshot(String name) {
        return async.client.awaitMonitors(() -> async.createSnapshot(name));
    }

    /**
     * Removes a snapshot of the whole pool.
     *
     * @throws RadosException with ENOENT if it does not exist
     */
    public void removeSnapshot(String name) {
        async.client.awaitMonitors(() -> async.removeSnapshot(name));
    }

    /**
     * Returns a snapshot of the whole pool.
     *
     * @throws RadosException with ENOENT if it does not exist
     */
    public PoolSnap snapshot(String name) {
        return async.client.awaitMonitors(() -> async.snapshot(name));
    }

    /** Returns the snapshots of the whole pool, oldest first. */
    public List<PoolSnap> snapshots() {
        return async.snapshots(async.client.osdMap());
    }

    /**
     * Creates a self-managed snapshot and returns its id. The snapshot preserves each object as it is before the
     * object's first write whose {@link SnapContext} includes this id.
     *
     * @throws RadosException with EINVAL if the pool uses pool snapshots
     */
    public long createSelfManagedSnapshot() {
        return async.client.awaitMonitors(async::createSelfManagedSnapshot);
    }

    /** Removes a self-managed snapshot. The cluster deletes its data. */
    public void removeSelfManagedSnapshot(long snapshot) {
        async.client.awaitMonitors(() -> async.removeSelfManagedSnapshot(snapshot));
    }

    /** Rolls an object back to a snapshot. Removes the object if it did not exist then. */
    public void rollback(Bytes object, long snapshot) {
        await(() -> async.rollback(object, snapshot));
    }

    /**
     * Rolls an object back to a snapshot of the whole pool.
     *
     * @throws RadosException with ENOENT if the snapshot does not exist
     */
    public void rollback(Bytes object, String snapshot) {
        rollback(object, snapshot(snapshot).id());
    }

    /** Lists an object's clones, which contain its data in snapshots, and its head. */
    public ListSnapsResponse listSnaps(Bytes object) {
        return await(() -> async.listSnaps(object));
    }

    /** Runs the steps of a compound read atomically on one object. */
    public OperationResult operate(Bytes object, ReadOperation operation) {
        return await(() -> async.operate(object, operation));
    }

    /** Applies the steps of a compound write atomically to one object. */
    public OperationResult operate(Bytes object, WriteOperation operation) {
        return await(() -> async.operate(object, operation));
    }

    /** Lists the objects of this namespace in hash order. The stream fetches them page by page. */
    public Stream<ListedObject> objects() {
        AsyncIoCtx.Listing start = new AsyncIoCtx.Listing(List.of(), ObjectCursor.START);
        return pages(
                start,
                page -> !page.next().isEnd(),
                page -> await(() -> async.list(page.next(), LISTING_PAGE)),
                AsyncIoCtx.Listing::objects);
    }

    /**
     * Opens an object as a channel. The options mean what they mean for files: without any, the channel reads.
     *
     * @param options of {@link java.nio.file.StandardOpenOption}: READ, WRITE, APPEND, CREATE, CREATE_NEW and
     *     TRUNCATE_EXISTING
     * @throws RadosException with ENOENT if the object does not exist and is not to be created, or with EEXIST if it
     *     exists despite CREATE_NEW
     */
    public ObjectChannel channel(Bytes object, OpenOption... options) {
        return ObjectChannel.open(this, object, Set.of(options));
    }

    /** Returns access to objects that are striped over many RADOS objects, in the format of libradosstriper. */
    public Striper striper() {
        return striper(StripeLayout.DEFAULT);
    }

    /**
     * Reads the pool's change events (records of client writes) after a position, from all namespaces. A pool records
     * events only if the metadata of its application {@code spirula} has the key {@code events}. The page is empty if
     * there are no new events.
     *
     * @param max the maximum number of events per PG
     */
    public EventPage events(EventPosition after, int max) {
        return await(() -> async.events(after, max));
    }

    /**
     * Acknowledges the pool's {@linkplain #events change events} (records of client writes) up to a position, so that
     * their space is freed. If a pool has several readers, pass the position of the slowest one.
     */
    public void acknowledgeEvents(EventPosition upTo) {
        await(() -> async.acknowledgeEvents(upTo));
    }

    /**
     * Returns a striper for this pool that creates objects with the given layout.
     *
     * @param layout the layout of new objects; existing ones keep theirs
     */
    public Striper striper(StripeLayout layout) {
        return new Striper(this, layout);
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
