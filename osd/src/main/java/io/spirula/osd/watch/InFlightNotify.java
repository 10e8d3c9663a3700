package io.spirula.osd.watch;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.msgr.Connection;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.Errno;
import io.spirula.osd.op.WatchEffect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A notification from one client to all watchers of an object. The notification ends when all of them have replied, or
 * with the timeout. Ceph: Notify.
 */
final class InFlightNotify {
    private static final Comparator<NotifyReplies.Reply> ORDER = Comparator.<NotifyReplies.Reply, Long>comparing(
                    r -> r.watcher().client(), Long::compareUnsigned)
            .thenComparing(r -> r.watcher().cookie(), Long::compareUnsigned);

    /**
     * The fields of a notification that are sent to its watchers.
     *
     * @param version the object's user version
     * @param notifier the notifying client's global id
     */
    record NotifyMessageFields(long id, long cookie, long version, long notifier, Bytes payload) {}

    private final NotifyMessageFields contents;
    private final Connection client;
    private final Consumer<InFlightNotify> ended;
    private final LinkedHashSet<Watch> awaited = new LinkedHashSet<>();
    private final List<NotifyReplies.Reply> replies = new ArrayList<>();
    private Reactor.@Nullable Timer timer;
    private boolean over;
    private final List<Runnable> releases = new ArrayList<>(1);

    InFlightNotify(NotifyMessageFields contents, Connection client, Consumer<InFlightNotify> ended) {
        this.contents = contents;
        this.client = client;
        this.ended = ended;
    }

    /** Returns the notifier's cephx user name, or its entity id if it is not authenticated. */
    Object owner() {
        AuthenticatedPeer peer = client.authenticated();
        return peer == null ? client.peerId() : peer.name();
    }

    long id() {
        return contents.id;
    }

    /** Sends the notification to the watchers. Disconnected watchers get it if they reconnect before the timeout. */
    void begin(List<Watch> watches, Duration timeout, Reactor reactor) {
        awaited.addAll(watches);
        watches.forEach(watch -> watch.begin(this));
        timer = reactor.schedule(timeout, this::timeOut);
        releases.add(client.keep(WatchEffect.notifyBytes(contents.payload, watches.size())));
        endIfAnswered();
    }

    WatchNotify toWatcher(long cookie) {
        return new WatchNotify(
                cookie,
                contents.version,
                contents.id,
                WatchNotify.Op.NOTIFY,
                contents.payload,
                0,
                contents.notifier,
                Bytes.EMPTY);
    }

    void answered(Connection from, Watch watch, Bytes reply) {
        if (!over && awaited.remove(watch)) {
            releases.add(from.keep(reply.size()));
            replies.add(new NotifyReplies.Reply(watch.asWatcher(), reply));
            endIfAnswered();
        }
    }

    /** Stops waiting for the reply of a watch that has ended. */
    void left(Watch watch) {
        if (!over && awaited.remove(watch)) {
            endIfAnswered();
        }
    }

    private void endIfAnswered() {
        if (!over && awaited.isEmpty()) {
            end(0);
        }
    }

    /** Ends the notification, and reports the watchers that have not replied to the client. */
    void timeOut() {
        if (!over) {
            end(-Errno.ETIMEDOUT);
        }
    }

    private void end(int result) {
        stop();
        replies.sort(ORDER);
        NotifyReplies all = new NotifyReplies(
                replies, awaited.stream().map(Watch::asWatcher).toList());
        if (!client.isClosed()) {
            client.send(new WatchNotify(
                    contents.cookie,
                    contents.version,
                    contents.id,
                    WatchNotify.Op.NOTIFY_COMPLETE,
                    Bytes.EMPTY,
                    result,
                    contents.notifier,
                    NotifyReplies.CODEC.toBytes(all)));
        }
        ended.accept(this);
    }

    /** Drops the notification at the end of the interval. The client sends it again to the next primary. */
    void stop() {
        over = true;
        releases.forEach(Runnable::run);
        releases.clear();
        awaited.forEach(watch -> watch.forget(this));
        if (timer != null) {
            timer.cancel();
        }
    }
}
