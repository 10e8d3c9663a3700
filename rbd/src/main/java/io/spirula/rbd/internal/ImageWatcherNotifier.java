package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.RadosException;
import io.spirula.librados.call.Interrupts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Sends watch/notify requests to the clients that have an rbd image open. Uses version 6 of librbd's notify messages,
 * so that the owner of the exclusive lock replies only after it has done the work. Ceph: librbd/WatchNotifyTypes.h,
 * ImageWatcher.cc.
 */
public record ImageWatcherNotifier(ImageHeader image) {
    static final int ACQUIRED_LOCK = 0;
    static final int RELEASED_LOCK = 1;
    static final int REQUEST_LOCK = 2;
    static final int HEADER_UPDATE = 3;
    static final int ASYNC_PROGRESS = 4;
    static final int ASYNC_COMPLETE = 5;
    private static final int SNAP_CREATE = 8;
    private static final int SNAP_REMOVE = 9;
    static final int QUIESCE = 18;
    static final int UNQUIESCE = 19;

    /**
     * The timeout of snapshot and quiesce requests: the time that librbd allows for a client's quiesce hook, which may
     * freeze a file system.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(50);

    private static final Duration HANDOVER = Duration.ofMillis(100);

    /** Makes the clients read the header again, and returns their answers. */
    public NotifyReplies headerChanged() {
        return image.notifyWatchers(HEADER_UPDATE, RbdPoolNamespace.NO_INPUT);
    }

    /**
     * Asks the owner of the exclusive lock to create a snapshot. Returns a negative errno if a client replied with one,
     * otherwise 0.
     */
    int createSnapshot(Bytes name, Bytes namespace) {
        return request(SNAP_CREATE, out -> out.bytes(name).raw(namespace));
    }

    /** Asks the owner of the exclusive lock to remove a snapshot. Returns its negative errno, or 0. */
    int removeSnapshot(SnapshotDescription snapshot) {
        return firstError(image.notifyWatchers(
                SNAP_REMOVE, out -> out.bytes(snapshot.name()).raw(snapshot.namespace())));
    }

    /** Asks the owner of the exclusive lock to release it, then waits 100 ms for it to flush its writes. */
    void requestLock() {
        requestLock(0);
        image.pool().await(new CompletableFuture<>(), HANDOVER);
    }

    /** Asks for the exclusive lock on behalf of a watch. Returns the owner's negative errno, or 0. */
    int requestLock(long watchCookie) {
        return firstError(image.notifyWatchers(
                REQUEST_LOCK, out -> out.u64(self()).u64(watchCookie).bool(false)));
    }

    /** Announces that a watch has acquired or released the exclusive lock. Does not block. */
    CompletableFuture<NotifyReplies> announce(int event, long watchCookie) {
        return announce(out -> out.u32(event).u64(self()).u64(watchCookie));
    }

    /** Works like {@link #headerChanged}, but does not block. */
    CompletableFuture<NotifyReplies> announceHeaderChange() {
        return announce(out -> out.u32(HEADER_UPDATE));
    }

    private CompletableFuture<NotifyReplies> announce(Consumer<Encoder> payload) {
        Bytes message = new Encoder().struct(6, 1, payload).toBytes();
        return IoCtxRuntime.onReactor(image.pool().io())
                .notify(Bytes.of(image.header()), message, RbdPoolNamespace.NOTIFY_TIMEOUT);
    }

    /**
     * Quiesces the clients that have the image open, runs {@code work}, and unquiesces them.
     *
     * @throws RadosException if a client's quiesce hook fails
     */
    long whileQuiesced(LongSupplier work) {
        long number = image.pool().random().nextLong();
        Consumer<Encoder> id = out -> out.u64(self()).u64(1).u64(number);
        try {
            int result = request(QUIESCE, id);
            if (result < 0 && result != -Errno.EOPNOTSUPP) {
                throw RadosException.of(-result, "a client fails to quiesce it, with error " + -result);
            }
            return work.getAsLong();
        } finally {
            Interrupts.runDespite(() -> image.notifyWatchers(UNQUIESCE, id));
        }
    }

    private long self() {
        return image.pool().rados().instanceId();
    }

    /** Notifies the image's watchers, and returns the first negative errno among their replies, or 0. */
    private int request(int operation, Consumer<Encoder> payload) {
        return firstError(image.notifyWatchers(operation, payload, REQUEST_TIMEOUT));
    }

    private static int firstError(NotifyReplies answers) {
        return answers.replies().stream()
                .filter(reply -> !reply.payload().isEmpty())
                .mapToInt(reply -> new Decoder(reply.payload()).struct(1, (in, version) -> in.i32()))
                .filter(result -> result < 0)
                .findFirst()
                .orElse(0);
    }
}
