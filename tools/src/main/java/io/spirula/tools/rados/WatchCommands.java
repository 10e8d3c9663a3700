package io.spirula.tools.rados;

import static io.spirula.tools.rados.RadosInvocation.fetch;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.ListWatchersResponse;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.Errno;
import io.spirula.librados.Notification;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.librados.WatchHandler;
import io.spirula.tools.CommandFailed;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** The commands that watch objects, notify watchers and list them. */
final class WatchCommands {
    /** The time that watchers have to reply to a notification. */
    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(10);

    private WatchCommands() {}

    static void watch(RadosInvocation s) {
        PrintStream out = s.out();
        Bytes object = s.object();
        Watch watch = call("watch", () -> s.io().watch(object, new NotificationPrinter(out)));
        synchronized (out) {
            out.println("press enter to exit...");
            out.flush();
        }
        try (watch) {
            int c = s.in().read();
            while (c >= 0 && c != '\n') {
                c = s.in().read();
            }
        } catch (IOException e) {
            throw new CommandFailed("error reading input: " + e.getMessage());
        }
    }

    /** Prints the notifications that a watcher receives, and replies to them. */
    private record NotificationPrinter(PrintStream out) implements WatchHandler {
        @Override
        public void notified(Notification notification) {
            synchronized (out) {
                out.println("NOTIFY cookie " + Long.toUnsignedString(notification.cookie()) + " notify_id "
                        + Long.toUnsignedString(notification.id()) + " from "
                        + Long.toUnsignedString(notification.notifier()));
                out.print(CephStyleFormatting.hexdump(notification.payload()));
                out.flush();
            }
            notification.acknowledge(notification.payload());
        }

        @Override
        public void lost(long cookie, RadosException why) {
            synchronized (out) {
                out.println("ERROR cookie " + Long.toUnsignedString(cookie) + " err " + CephStyleFormatting.error(why));
                out.flush();
            }
        }
    }

    static void notifyWatchers(RadosInvocation s) {
        Bytes message = new Encoder().bytes(Bytes.of(s.word(1))).toBytes();
        NotifyReplies replies = call("notify", () -> s.io().notify(s.object(), message, NOTIFY_TIMEOUT));
        PrintStream out = s.out();
        for (NotifyReplies.Reply reply : replies.replies()) {
            out.println(
                    "reply " + who(reply.watcher()) + " : " + reply.payload().size() + " bytes");
            out.print(CephStyleFormatting.hexdump(reply.payload()));
        }
        for (NotifyReplies.Watcher missed : replies.missed()) {
            out.println("timeout " + who(missed));
        }
        if (!replies.missed().isEmpty()) {
            throw callFailed("notify", Errno.ETIMEDOUT);
        }
    }

    private static <T> T call(String name, Supplier<T> call) {
        try {
            return call.get();
        } catch (RadosException e) {
            throw callFailed(name, e.errno());
        }
    }

    private static CommandFailed callFailed(String call, int errno) {
        String error = CephStyleFormatting.error(errno);
        return new CommandFailed("error calling " + call + ": " + error + "\nerror " + errno + ": " + error);
    }

    private static String who(NotifyReplies.Watcher watcher) {
        return "client." + watcher.client() + " cookie " + Long.toUnsignedString(watcher.cookie());
    }

    static void listWatchers(RadosInvocation s) {
        List<ListWatchersResponse.Watcher> watchers =
                fetch("error listing watchers " + s.path(), () -> s.io().listWatchers(s.object()));
        for (ListWatchersResponse.Watcher w : watchers) {
            s.out()
                    .println("watcher=" + w.addr().hostPortNonce() + " client."
                            + w.client().number() + " cookie=" + Long.toUnsignedString(w.cookie()));
        }
    }
}
