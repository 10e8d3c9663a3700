package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.pg.ListWatchersResponse;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.WatchInfo;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes the operations that watch an object and that notify its watchers. Watches are stored in the object_info_t.
 * {@link WatchRegistry} knows which clients are connected.
 */
final class WatchNotifyOps {
    private static final int WATCHERS_MAX = 8192;

    /**
     * The maximum timeout of a watch. After a change of the primary, no client is charged for a stored watch's memory
     * until it reconnects, so abandoned watches must expire in reasonable time.
     */
    private static final int TIMEOUT_SECONDS_MAX = 3600;

    /** The longest notify ack payload that is accepted even if the client has exceeded its memory limit. */
    private static final int SHORT_REPLY_BYTES = 64;

    private WatchNotifyOps() {}

    static int watch(OpExecution x, ObjectOp op) {
        ObjectOpArgs.Watch args = (ObjectOpArgs.Watch) op.args();
        if (!x.exists()) {
            return -Errno.ENOENT;
        }
        ObjectInfo.Watcher key =
                new ObjectInfo.Watcher(args.cookie(), x.source.reqid().name());
        boolean known = x.state.watchers.containsKey(key);
        int timeout = args.timeoutSeconds() == 0
                ? x.environment.watchers().watchSeconds()
                : (int) Math.min(Integer.toUnsignedLong(args.timeoutSeconds()), TIMEOUT_SECONDS_MAX);
        if (!known && (args.op() == ObjectOpArgs.Watch.RECONNECT || args.op() == ObjectOpArgs.Watch.PING)) {
            return -Errno.ENOTCONN;
        }
        return switch (args.op()) {
            case ObjectOpArgs.Watch.WATCH, ObjectOpArgs.Watch.LEGACY_WATCH -> {
                if (!mayAddWatch(x)) {
                    yield -Errno.EINVAL;
                }
                if (!known) {
                    if (x.state.watchers.size() >= WATCHERS_MAX || !x.budget.mayKeep(WatchEffect.watchBytes(x.id()))) {
                        yield -Errno.ENOMEM;
                    }
                    x.budget.cost.work((long) x.state.watchers.size() * OpResourceBudget.PAIR_BYTES);
                    x.state.addWatcher(key, new WatchInfo(args.cookie(), timeout, x.source.address()));
                    x.touchInfo();
                }
                x.watch(new WatchEffect.Connect(args.cookie(), args.op() == ObjectOpArgs.Watch.WATCH));
                yield 0;
            }
            case ObjectOpArgs.Watch.RECONNECT -> {
                x.watch(new WatchEffect.Connect(args.cookie(), true));
                yield 0;
            }
            case ObjectOpArgs.Watch.PING -> {
                if (!x.environment.watchers().isConnected(x.id(), key.cookie(), key.client())) {
                    yield -Errno.ETIMEDOUT; // the client has to reconnect first
                }
                x.watch(new WatchEffect.Ping(args.cookie()));
                yield 0;
            }
            case ObjectOpArgs.Watch.UNWATCH -> {
                if (x.state.removeWatcher(key)) {
                    x.touchInfo();
                    x.watch(new WatchEffect.Disconnect(args.cookie()));
                }
                yield 0;
            }
            default -> -Errno.EINVAL;
        };
    }

    /**
     * Returns whether the request may add a watch. It may not if an earlier op of the same request has done anything
     * else with watches, such as an unwatch or a notify. Those take effect only after the whole request, and could then
     * wrongly affect the new watch.
     */
    private static boolean mayAddWatch(OpExecution x) {
        return x.watchEffects().stream().allMatch(WatchEffect.Connect.class::isInstance);
    }

    static int notify(OpExecution x, ObjectOp op) {
        int timeout;
        Bytes payload;
        try {
            Decoder in = new Decoder(op.input());
            in.u32(); // a version, obsolete
            timeout = in.i32();
            payload = in.bytes().compact();
        } catch (MalformedInput e) { // Ceph uses the defaults then, too
            timeout = 0;
            payload = Bytes.EMPTY;
        }
        if (!x.budget.mayKeep(WatchEffect.notifyBytes(payload, x.state.watchers.size()))) {
            return -Errno.ENOMEM;
        }
        long id = x.environment.watchers().nextNotifyId();
        long cookie = ((ObjectOpArgs.Notify) op.args()).cookie();
        x.watch(new WatchEffect.Notify(
                id, cookie, timeout == 0 ? x.environment.watchers().notifySeconds() : timeout, payload));
        x.output(new Encoder(8).u64(id).toBytes());
        return 0;
    }

    static int acknowledge(OpExecution x, ObjectOp op) {
        try {
            Decoder in = new Decoder(op.input());
            long notifyId = in.u64();
            long cookie = in.u64();
            Bytes reply = in.hasRemaining() ? in.bytes().compact() : Bytes.EMPTY;
            long copies = cookie == 0 ? x.state.watchers.size() : 1;
            if (reply.size() > SHORT_REPLY_BYTES && !x.budget.mayKeep(copies * reply.size())) {
                return -Errno.ENOMEM;
            }
            return acknowledge(x, new WatchEffect.NotifyAck(notifyId, cookie, reply));
        } catch (MalformedInput e) {
            // Old clients send the notification's number in the place of the cookie. Source: PrimaryLogPG.cc,
            // CEPH_OSD_OP_NOTIFY_ACK.
            long notifyId = ((ObjectOpArgs.Notify) op.args()).cookie();
            return acknowledge(x, new WatchEffect.NotifyAck(notifyId, 0, Bytes.EMPTY));
        }
    }

    private static int acknowledge(OpExecution x, WatchEffect.NotifyAck effect) {
        boolean visitsAll = effect.watchCookie() == 0;
        if (visitsAll && !x.budget.mayRead((long) x.state.watchers.size() * OpResourceBudget.PAIR_BYTES)) {
            return -Errno.EMSGSIZE;
        }
        x.watch(effect);
        return 0;
    }

    static int list(OpExecution x) {
        List<ListWatchersResponse.Watcher> all = new ArrayList<>();
        x.state.watchers.forEach((key, watch) -> all.add(
                new ListWatchersResponse.Watcher(key.client(), key.cookie(), watch.timeoutSeconds(), watch.addr())));
        return x.answer(ListWatchersResponse.CODEC.toBytes(new ListWatchersResponse(all)), 0);
    }
}
