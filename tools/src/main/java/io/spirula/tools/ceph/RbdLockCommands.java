package io.spirula.tools.ceph;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.ShellWords;
import io.spirula.common.pg.ListWatchersResponse.Watcher;
import io.spirula.common.pg.LockInfo;
import io.spirula.common.pg.NotifyReplies;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.Errno;
import io.spirula.librados.CommandResult;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.rbd.internal.ImageDirectory;
import io.spirula.rbd.internal.ImageHeader;
import io.spirula.rbd.internal.ImageWatcherNotifier;
import io.spirula.rbd.internal.QueryLimit;
import io.spirula.rbd.internal.RbdPoolNamespace;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The commands {@code ceph rbd who} and {@code ceph rbd take-over}, which list an image's clients and fence the holder
 * of its exclusive lock. Upstream Ceph has no such commands: there, an operator has to find the holder's address,
 * blocklist it and break the lock, in this order.
 */
final class RbdLockCommands {

    static final String WHO = "who";
    static final String TAKE_OVER = "take-over";
    private static final String SURE = "--yes-i-really-mean-it";
    private static final String USAGE = "usage: ceph rbd who|take-over [POOL/[NAMESPACE/]]IMAGE [" + SURE + "]";
    /**
     * The time for which a lock holder is blocklisted. It is long because a frozen host may resume writing much later.
     */
    private static final Duration BLOCKED = Duration.ofDays(50 * 365);

    /** The longest blocklist duration that the monitors allow a key with {@code profile rbd}. */
    private static final Duration BLOCKED_BY_TENANT = Duration.ofDays(365);

    private final Rados rados;
    private final PrintStream out;
    private final String image;
    private final IoCtx io;
    private final ImageHeader found;
    private final Bytes header;

    /**
     * Opens the pool of an rbd image and finds its header object.
     *
     * @throws RadosException with ENOENT if the image does not exist
     */
    private RbdLockCommands(Rados rados, String image, PrintStream out) {
        this.rados = rados;
        this.image = image;
        this.out = out;
        String[] parts = image.split("/", 3);
        String name = parts[parts.length - 1];
        IoCtx pool = rados.ioCtx(parts.length > 1 ? parts[0] : "rbd");
        io = parts.length > 2 ? pool.withNamespace(parts[1]) : pool;
        found = find(name);
        header = Bytes.of(found.header());
    }

    private ImageHeader find(String name) {
        try {
            return new ImageDirectory(new RbdPoolNamespace(io, new QueryLimit(), null)).find(name);
        } catch (RadosException e) {
            throw e.is(Errno.ENOENT) ? RadosException.of(Errno.ENOENT, "no image " + image) : e;
        }
    }

    /** Returns whether the words are a command of this class. */
    static boolean isCommand(List<String> words) {
        return words.size() >= 2
                && words.getFirst().equals("rbd")
                && (words.get(1).equals(WHO) || words.get(1).equals(TAKE_OVER));
    }

    /**
     * Runs a command. Returns 0 or an errno.
     *
     * @param json whether to print JSON
     */
    static int run(Rados rados, List<String> words, boolean json, PrintStream out, PrintStream err) {
        boolean isSure = words.size() == 4 && words.get(3).equals(SURE);
        if (words.size() != 3 && !isSure) {
            err.println(USAGE);
            return Errno.EINVAL;
        }
        try {
            RbdLockCommands holders = new RbdLockCommands(rados, words.get(2), out);
            if (words.get(1).equals(WHO)) {
                holders.show(json);
            } else {
                holders.takeOver(isSure);
            }
            return 0;
        } catch (RadosException e) {
            err.println("Error " + Errno.nameOf(e.errno()) + ": " + e.detail());
            return e.errno();
        }
    }

    /**
     * A client that watches an rbd image, holds its exclusive lock, or both.
     *
     * @param holdsLock false if the client has only opened the image
     * @param watcher the client's watch on the image header; null if the watch has expired, which means that the client
     *     is gone
     */
    private record WatcherOrLockHolder(
            boolean holdsLock, @Nullable Watcher watcher, EntityId name, EntityAddr address, boolean answers) {
        String describe() {
            String state = answers
                    ? "it answers"
                    : watcher == null
                            ? "it is gone"
                            : "it does not answer; if it is gone, its watch ends within " + watcher.timeoutSeconds()
                                    + " s";
            return name + " at " + address + " (" + state + ")";
        }
    }

    private List<WatcherOrLockHolder> clients() {
        LockInfo lock = io.lockInfo(header, ImageHeader.LOCK);
        List<Watcher> watchers = io.listWatchers(header);
        NotifyReplies replies =
                watchers.isEmpty() ? NotifyReplies.NONE : new ImageWatcherNotifier(found).headerChanged();
        List<WatcherOrLockHolder> all = new ArrayList<>();
        lock.lockers().forEach((id, locker) -> {
            Watcher watch = watchers.stream()
                    .filter(w -> w.client().equals(id.client()))
                    .findFirst()
                    .orElse(null);
            all.add(new WatcherOrLockHolder(true, watch, id.client(), locker.address(), answers(replies, watch)));
        });
        for (Watcher watch : watchers) {
            if (lock.lockers().keySet().stream().noneMatch(id -> id.client().equals(watch.client()))) {
                all.add(new WatcherOrLockHolder(false, watch, watch.client(), watch.addr(), answers(replies, watch)));
            }
        }
        return all;
    }

    private static boolean answers(NotifyReplies replies, @Nullable Watcher watch) {
        return watch != null
                && replies.replies().stream()
                        .anyMatch(r -> r.watcher().client() == watch.client().number());
    }

    private void show(boolean json) {
        List<WatcherOrLockHolder> all = clients();
        if (json) {
            Json answer = Json.object().put("image", image).put("clients", Json.list(all, RbdLockCommands::describe));
            out.println(Json.render(answer, "json").utf8());
            return;
        }
        for (WatcherOrLockHolder client : all) {
            out.println(client.describe() + (client.holdsLock ? " holds " + image : " has " + image + " open"));
        }
        if (all.stream().noneMatch(WatcherOrLockHolder::holdsLock)) {
            out.println("nobody holds the lock of " + image);
        }
    }

    private static Json describe(WatcherOrLockHolder client) {
        Json json = Json.object()
                .put("client", client.name)
                .put("address", client.address)
                .put("holds_lock", client.holdsLock)
                .put("answers", client.answers);
        return client.watcher == null ? json : json.put("watch_seconds", client.watcher.timeoutSeconds());
    }

    /**
     * Blocklists the holder of an rbd image's exclusive lock, and then breaks the lock. In the opposite order, a holder
     * that is merely slow could still write after another client has taken the lock.
     *
     * @param isSure whether to proceed even if the holder still responds
     */
    private void takeOver(boolean isSure) {
        LockInfo lock = io.lockInfo(header, ImageHeader.LOCK);
        if (lock.lockers().isEmpty()) {
            out.println("nobody holds the lock of " + image);
            return;
        }
        if (!isSure && clients().stream().anyMatch(client -> client.holdsLock && client.answers)) {
            throw RadosException.of(
                    Errno.EBUSY,
                    "the client that holds " + image + " is alive; " + SURE
                            + " blocks it, and all images that it uses");
        }
        lock.lockers().forEach((id, locker) -> {
            String address = locker.address().toString();
            if (block(address, BLOCKED).code() < 0) {
                block(address, BLOCKED_BY_TENANT).orThrow();
                out.println("this key may block for only a year: make sure that the holder is restarted until then");
            }
            rados.waitForLatestOsdMap(); // the OSDs get this map before they carry out this program's next request
            io.breakLock(header, ImageHeader.LOCK, id);
            out.println(id.client() + " at " + address + " is blocked, and does not hold " + image + " any more");
            out.println("when it has been restarted: ceph osd blocklist rm " + ShellWords.quoted(address));
        });
    }

    private CommandResult block(String address, Duration time) {
        double seconds = (double) time.toSeconds();
        return rados.monCommand(ClusterCommand.json(
                Map.of("prefix", "osd blocklist", "blocklistop", "add", "addr", address, "expire", seconds)));
    }
}
