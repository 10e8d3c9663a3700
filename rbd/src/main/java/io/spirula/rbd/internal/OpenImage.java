package io.spirula.rbd.internal;

import static io.spirula.librados.internal.RadosCalls.refuseIf;
import static io.spirula.rbd.internal.ImageHeader.HEAD;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Futures;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.rbd.TrashEntry;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.CallSeries;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.Notification;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.librados.call.Interrupts;
import io.spirula.librados.internal.RadosCalls;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An image or a snapshot that this client has open. Provides each call with a current {@link ImageView}, and each
 * change with the exclusive lock. Any number of threads may use it. Ceph: librbd's ImageState and ImageWatcher.
 *
 * <p>A writable image watches its header to learn of changes. A read-only one may lack the right to watch, so it asks
 * the header in each call.
 */
public final class OpenImage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenImage.class);
    private static final RetryBackoff RETRY = RetryBackoff.constant(Duration.ofSeconds(5));

    /** The limits of the notifications that wait for their answers. Any writer of the image can send them. */
    private static final int DEFERRED_MAX = 256;

    private static final int DEFERRED_BYTES_MAX = 256;

    /** A value that was derived from the header when it had changed {@code version} times. */
    private record Cached<T>(T value, long version) {}

    final ImageHeader header;

    private final long snapshot;
    private final boolean isWritable;
    private final RbdPoolNamespace pool;
    private final ManagedLock lock;
    private final UnansweredWrites unanswered = new UnansweredWrites();

    /** Shared by writes. Held exclusively to remove objects, and to change the header, the watch or the lock. */
    private final AsyncReadWriteLock gate = new AsyncReadWriteLock();

    private final AtomicLong headerVersion = new AtomicLong();
    private final AtomicBoolean isReleasing = new AtomicBoolean();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable HeaderWatcher watcher;

    /** Whether this client may have changed the header without telling the others yet. */
    private volatile boolean hasUnannouncedChange;

    private volatile @Nullable Cached<ImageView> view;
    private volatile @Nullable Cached<ImageWriter> writer;

    private OpenImage(ImageHeader header, long snapshot, boolean isWritable) {
        this.header = header;
        this.snapshot = snapshot;
        this.isWritable = isWritable;
        pool = header.pool();
        lock = new ManagedLock(header);
    }

    /** Opens an image for writing. Does not take its lock yet. */
    public static OpenImage forWriting(ImageHeader header) {
        OpenImage image = new OpenImage(header, HEAD, true);
        try {
            image.pool.await(image.renewWatch());
            image.view().checkWritable();
            return image;
        } catch (RuntimeException e) {
            try (image) {
                throw e;
            }
        }
    }

    /** Opens a snapshot, or the image itself if {@code snapshot} is {@link ImageHeader#HEAD}. */
    public static OpenImage forReading(ImageHeader header, long snapshot) {
        OpenImage image = new OpenImage(header, snapshot, false);
        image.view();
        return image;
    }

    /** Returns the current state. */
    public ImageView view() {
        checkOpen();

        return refreshed().value;
    }

    private Cached<ImageView> refreshed() {
        long version = headerVersion.get();
        Cached<ImageView> known = view;
        if (known == null || known.version != version || (watch() == null && snapshot == HEAD)) {
            known = new Cached<>(ImageView.load(header, snapshot), version);
            view = known;
        }
        return known;
    }

    /** Reads a range, as far as it lies within the image. */
    public Bytes read(long offset, int length) {
        ImageView used = view();
        AtomicBoolean hasHoles = new AtomicBoolean();
        Bytes data = used.read(offset, length, () -> hasHoles.set(true));
        if (snapshot != HEAD || hasHoles.get()) {
            checkExists(snapshot);
        }
        if (hasHoles.get() && used.parent() != null && watch() == null && !header.usesParent(snapshot)) {
            // The image has been flattened, so its former parent may have been removed during the read.
            headerVersion.incrementAndGet();
            return view().read(offset, length, () -> {});
        }
        return data;
    }

    /**
     * Fails with ENOENT if a snapshot has been removed, or the removal of the image has begun, which only a watch
     * prevents. Call this after a read: removed objects look like holes.
     */
    public void checkExists(long id) {
        if (id == HEAD && snapshot == HEAD && watch() == null) {
            // A key for single images may not read the trash. A removal deletes the trash entry after the header.
            TrashEntry entry = RadosCalls.unless(Errno.EPERM, () -> header.trashEntry());
            refuseIf(
                    entry != null && entry.state() == TrashEntry.REMOVING || !header.exists(),
                    Errno.ENOENT,
                    "the image has been removed");
        }
        if (id != HEAD) {
            SnapshotDescription found = header.snapshot(id);
            refuseIf(found == null || !found.isOfUser(), Errno.ENOENT, "the snapshot has been removed");
        }
    }

    /** Runs work that removes no objects, beside other such work. */
    void writeShared(Consumer<ImageWriter> work) {
        try (var ticket = gate.request(false)) {
            await(ticket);
            ImageWriter current = currentWriter();
            if (current != null) {
                work.accept(current);
                return;
            }
        }
        try (var ticket = gate.request(true)) {
            await(ticket);
            ImageWriter current = prepareWriter();
            ticket.downgrade();
            work.accept(current);
        }
    }

    /** Runs work while no other change is in flight. */
    void writeAlone(Consumer<ImageWriter> work) {
        try (var ticket = gate.request(true)) {
            await(ticket);
            pool.await(settle());
            work.accept(prepareWriter());
        }
    }

    /** Runs work that changes the header. Other clients learn of that before they can get the lock. */
    void changeHeader(Consumer<ImageWriter> work) {
        writeAlone(current -> {
            try {
                work.accept(current);
            } catch (RadosException e) {
                if (e.mayHaveWritten()) {
                    unanswered.add(IoCtxRuntime.onReactor(pool.io()), Bytes.of(header.header()));
                }
                throw e;
            } finally {
                headerVersion.incrementAndGet();
                hasUnannouncedChange = true;
                CallSeries.awaitCleanup(pool.io(), this::settle);
            }
        });
    }

    /** Returns a writer for the header's new state, within {@link #changeHeader}. */
    ImageWriter reloadWriter() {
        headerVersion.incrementAndGet();
        return prepareWriter();
    }

    public void checkWritable() {
        checkOpen();
        refuseIf(!isWritable, Errno.EROFS, "the image is open for reading only");
    }

    private void checkOpen() {
        if (isClosed.get()) {
            throw new IllegalStateException("the image is closed");
        }
    }

    private @Nullable ImageWriter currentWriter() {
        checkWritable();
        Cached<ImageWriter> known = writer;
        return known != null && known.version == headerVersion.get() ? known.value : null;
    }

    private ImageWriter prepareWriter() {
        long startNanos = pool.clock().nanoTime();
        ImageWriter current = currentWriter();
        while (current == null) {
            refuseIf(
                    pool.clock().nanoTime() - startNanos > pool.io().timeout().toNanos(),
                    Errno.ETIMEDOUT,
                    "the image's header keeps changing");
            current = newWriter();
        }
        return current;
    }

    /** Returns a writer, or null if the header must be read again. */
    private @Nullable ImageWriter newWriter() {
        Watch own = pool.await(renewWatch());
        pool.await(settle());
        Cached<ImageView> state = refreshed();
        state.value.checkWritable();
        if (state.value.has(FeatureBits.EXCLUSIVE_LOCK) && !lock.isOwned()) {
            lock.acquire(own);
            headerVersion.incrementAndGet(); // The previous owner may have died before it announced a change.
            return null;
        }
        ImageWriter current = new ImageWriter(state.value, unanswered);
        writer = new Cached<>(current, state.version);
        // Without the lock, a change that was acknowledged meanwhile may be a new snapshot.
        return lock.isOwned() || state.version == headerVersion.get() ? current : null;
    }

    /** Returns the watch on the header, or null if it has been lost. */
    private @Nullable Watch watch() {
        HeaderWatcher current = watcher;
        return current == null || current.isLost ? null : current.watch;
    }

    /** Returns the watch on the header. Replaces a lost one, after giving up the lock that belongs to it. */
    private CompletableFuture<Watch> renewWatch() {
        HeaderWatcher current = watcher;
        if (current != null && !current.isLost && !current.registered.isCompletedExceptionally()) {
            return current.registered;
        }
        HeaderWatcher fresh = new HeaderWatcher();
        watcher = fresh;
        AsyncIoCtx io = IoCtxRuntime.onReactor(pool.io().withFullTry());
        Futures.forward(
                release()
                        .thenCompose(released -> io.watch(Bytes.of(header.header()), fresh))
                        .thenApply(watch -> {
                            headerVersion.incrementAndGet();
                            fresh.watch = watch;
                            return watch;
                        }),
                fresh.registered);
        return fresh.registered;
    }

    /** Replaces a lost watch in the background. Other clients would fence a lock owner that has none. */
    private void renewWatchSoon() {
        Futures.whenDone(
                runAlone(() -> isClosed.get() ? CompletableFuture.allOf() : CompletableFuture.allOf(renewWatch())),
                (done, error) -> {
                    if (error != null
                            && RadosException.of(error).is(Errno.ETIMEDOUT)) { // The next call reports other errors.
                        IoCtxRuntime.reactor(pool.io()).schedule(RETRY.jittered(pool.random()), this::renewWatchSoon);
                    }
                });
    }

    /** Runs requests after the changes that have begun, and before later ones. Does not block. */
    private CompletableFuture<Void> runAlone(Supplier<CompletableFuture<Void>> requests) {
        AsyncReadWriteLock.Ticket ticket = gate.request(true);
        return ticket.granted
                .thenCompose(granted -> Interrupts.callDespite(requests))
                .whenComplete((done, error) -> ticket.close());
    }

    /** Waits until no unanswered write can still be executed, and then announces a change of the header. */
    private CompletableFuture<Void> settle() {
        CompletableFuture<Void> flushed = unanswered.flush();
        return !hasUnannouncedChange
                ? flushed
                : flushed.thenCompose(done -> new ImageWatcherNotifier(header).announceHeaderChange())
                        .thenRun(() -> {
                            headerVersion.incrementAndGet();
                            hasUnannouncedChange = false;
                        });
    }

    private void await(AsyncReadWriteLock.Ticket ticket) {
        refuseIf(
                !pool.await(ticket.granted, pool.io().timeout()),
                Errno.ETIMEDOUT,
                "an earlier call on the image has not ended");
    }

    private CompletableFuture<Void> release() {
        writer = null;
        return settle().thenCompose(settled -> lock.release());
    }

    /** Releases the lock after the changes that have begun. Does not block. */
    private void releaseSoon() {
        if (lock.mayBeOwned() && isReleasing.compareAndSet(false, true)) {
            Futures.whenDone(runAlone(this::release), (done, error) -> {
                isReleasing.set(false);
                if (error != null) { // The other client repeats its request.
                    LOG.warn(
                            "cannot release the lock of {}: {}",
                            header.header(),
                            RadosException.of(error).getMessage());
                }
            });
        }
    }

    /** Waits for the changes that have begun, and ends the lock and the watch. */
    @Override
    public void close() {
        if (isClosed.getAndSet(true) || !isWritable) {
            return;
        }
        CompletableFuture<Void> released = runAlone(this::release);
        CompletableFuture<Void> unwatched = released.handle((done, error) -> true)
                .thenCompose(ended -> {
                    HeaderWatcher last = watcher;
                    return last == null || last.isLost
                            ? CompletableFuture.allOf()
                            : last.registered.thenCompose(Watch::closeAsync);
                });
        CallSeries.awaitCleanup(pool.io(), () -> CompletableFuture.allOf(released, unwatched));
    }

    /**
     * Handles the notifications of other clients. Like Linux, it refuses requests to resize, take snapshots and so on.
     * Their senders then ask for the lock, and do the work themselves.
     */
    private final class HeaderWatcher implements IoCtxRuntime.ReactorWatchHandler {
        private final CompletableFuture<Watch> registered = new CompletableFuture<>();
        private volatile @Nullable Watch watch;
        private volatile boolean isLost;
        private final AtomicInteger deferred = new AtomicInteger();

        @Override
        public void notified(Notification notification) {
            Bytes payload = notification.payload();
            Decoder message =
                    payload.isEmpty() ? null : new Decoder(new Decoder(payload).struct(1, (in, version) -> in.rest()));
            switch (message == null ? ImageWatcherNotifier.HEADER_UPDATE : message.i32()) {
                case ImageWatcherNotifier.HEADER_UPDATE -> headerChanged(notification);
                case ImageWatcherNotifier.ACQUIRED_LOCK, ImageWatcherNotifier.RELEASED_LOCK -> {
                    if (notification.notifier() != pool.rados().instanceId()
                            || Objects.requireNonNull(message).skip(Long.BYTES).u64() != notification.cookie()) {
                        lock.announced();
                    }
                }
                case ImageWatcherNotifier.REQUEST_LOCK -> {
                    answerAsOwner(notification, 0);
                    releaseSoon();
                }
                case ImageWatcherNotifier.ASYNC_PROGRESS,
                        ImageWatcherNotifier.ASYNC_COMPLETE,
                        ImageWatcherNotifier.QUIESCE,
                        ImageWatcherNotifier.UNQUIESCE -> {}
                default -> answerAsOwner(notification, -Errno.EOPNOTSUPP);
            }
        }

        /**
         * Without an exclusive lock, the answer waits for the writes whose old snap context would change a snapshot.
         */
        private void headerChanged(Notification notification) {
            headerVersion.incrementAndGet();
            Cached<ImageWriter> known = writer;
            boolean mayBeWriting =
                    known != null && !known.value.view.has(FeatureBits.EXCLUSIVE_LOCK) && !hasUnannouncedChange;
            if (mayBeWriting && notification.payload().size() <= DEFERRED_BYTES_MAX && deferred.get() < DEFERRED_MAX) {
                deferred.incrementAndGet();
                notification.answerLater();
                Futures.whenDone(gate.holdersGone().thenCompose(gone -> unanswered.flush()), (done, error) -> {
                    deferred.decrementAndGet();
                    notification.acknowledge(Bytes.EMPTY);
                });
            }
        }

        private void answerAsOwner(Notification notification, int result) {
            if (lock.isOwned()) {
                notification.acknowledge(
                        new Encoder().struct(1, 1, out -> out.u32(result)).toBytes());
            }
        }

        @Override
        public void lost(long cookie, RadosException why) {
            isLost = true;
            headerVersion.incrementAndGet();
            renewWatchSoon();
        }
    }
}
