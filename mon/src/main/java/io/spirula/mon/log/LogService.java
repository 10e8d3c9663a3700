package io.spirula.mon.log;

import static io.spirula.common.config.MonConf.MON_MAX_LOG_ENTRIES_PER_EVENT;
import static io.spirula.common.config.MonConf.MON_MAX_LOG_EPOCHS;

import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.monclient.ClusterLogClient;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The cluster log, with messages of the daemons and monitors for administrators. Its size in memory and in the store is
 * limited. Ceph: LogMonitor.
 */
public final class LogService extends PaxosService implements ClusterLog {
    private static final int MAX_ENTRIES_A_MESSAGE = 1_000;
    private static final int MAX_TEXT = 8_192;
    private static final int MAX_CHANNEL = 64;
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    private static final Map<String, LogEntry.Level> SUBSCRIPTIONS = new TreeMap<>(Map.of(
            "log-debug", LogEntry.Level.DEBUG,
            "log-info", LogEntry.Level.INFO,
            "log-sec", LogEntry.Level.SECURITY,
            "log-warn", LogEntry.Level.WARN,
            "log-error", LogEntry.Level.ERROR));

    private final Config config;
    private final Clock clock;
    private final Uuid fsid;
    private final MonSessionMap sessions;
    private final LeaderLink leader;
    private final ClusterLogClient own;
    private final LogTail tail = new LogTail();
    /**
     * The keys of all entries in {@link #tail} and {@link #pending}. Used to drop duplicates that are resent after a
     * lost acknowledgement.
     */
    private final Set<LogEntryKey> known = new HashSet<>();

    private List<LogEntry> pending = new ArrayList<>();
    private long loadedTo;

    /** Whether a session may have a subscription. Otherwise a commit need not search thousands of sessions. */
    private boolean isWatched;

    /**
     * The way in which this monitor sends its own log entries to the leader.
     *
     * @param submit sends entries to the leader. If this monitor is the leader, {@code submit} passes the
     *     acknowledgement to the given callback after the commit; otherwise the acknowledgement arrives as a message.
     */
    public record LeaderLink(BooleanSupplier isInQuorum, BiConsumer<LogMessage, Consumer<LogAck>> submit) {}

    /** The identity of a log entry. Ceph: LogEntryKey. */
    private record LogEntryKey(EntityId rank, Instant stamp, long sequence) {
        static LogEntryKey of(LogEntry e) {
            return new LogEntryKey(e.rank(), e.stamp(), e.sequence());
        }
    }

    public LogService(
            KeyValueStore store,
            Reactor reactor,
            Uuid fsid,
            MonSessionMap sessions,
            EntityName self,
            IntSupplier rank,
            EntityAddrs addrs,
            Config config,
            LeaderLink leader) {
        super("logm", store);
        this.config = config;
        clock = reactor.clock();
        this.fsid = fsid;
        this.sessions = sessions;
        this.leader = leader;
        own = client(self, () -> new EntityId(EntityType.MON, rank.getAsInt()), () -> addrs, reactor);
    }

    /** Returns a client through which a daemon in this process, such as the manager, writes to the cluster log. */
    public ClusterLogClient client(
            EntityName name, Supplier<EntityId> rank, Supplier<EntityAddrs> addrs, Reactor reactor) {
        AtomicReference<ClusterLogClient> self = new AtomicReference<>();
        ClusterLogClient client =
                new ClusterLogClient(name, rank, addrs, reactor, Duration.ZERO, new ClusterLogClient.MonChannel() {
                    @Override
                    public boolean hasSession() {
                        return leader.isInQuorum().getAsBoolean();
                    }

                    @Override
                    public Uuid fsid() {
                        return fsid;
                    }

                    @Override
                    public void send(Message lines) {
                        leader.submit().accept((LogMessage) lines, Objects.requireNonNull(self.get())::acknowledged);
                    }
                });
        self.set(client);
        return client;
    }

    @Override
    protected void updateFromPaxos(long version) {
        for (long v = Math.max(loadedTo + 1, firstCommitted()); v <= version; v++) {
            entriesOf(v).forEach(this::append);
        }
        loadedTo = version;
    }

    private List<LogEntry> entriesOf(long version) {
        Bytes stored = stored(Long.toString(version));
        return stored == null ? List.of() : new Decoder(stored).list(d -> d.get(LogEntry.CODEC));
    }

    private void append(LogEntry entry) {
        known.add(LogEntryKey.of(entry));
        tail.append(entry, dropped -> known.remove(LogEntryKey.of(dropped)));
    }

    @Override
    protected long versionsKept() {
        return config.get(MON_MAX_LOG_EPOCHS);
    }

    @Override
    protected void createPending() {
        // Entries may arrive at any time, so pending ones are removed only when they are proposed.
    }

    @Override
    public void forget() {
        super.forget();
        pending.forEach(e -> known.remove(LogEntryKey.of(e)));
        pending = new ArrayList<>();
    }

    @Override
    protected void encodePending(StoreTransaction transaction, long version) {
        Encoder all = new Encoder().list(pending, (e, out) -> out.put(LogEntry.CODEC, e));
        transaction.put(prefix(), Long.toString(version), all.toBytes());
        pending = new ArrayList<>();
    }

    @Override
    protected void createInitial() {
        add(new LogEntry(
                new EntityName(EntityType.MON, own.name().id()),
                new EntityId(EntityType.MON, 0),
                EntityAddrs.NONE,
                clock.now(),
                0,
                LogEntry.Level.INFO,
                "mkfs " + fsid,
                ""));
    }

    @Override
    protected void afterCommit() {
        if (!isWatched) {
            return;
        }
        isWatched = false;
        List<LogEntry> fresh = entriesOf(version());
        SUBSCRIPTIONS.forEach((what, level) -> sessions.subscribers(what, session -> {
            isWatched = true;
            send(session, level, fresh);
            session.sent(what, version());
        }));
    }

    private void send(MonSession session, LogEntry.Level level, List<LogEntry> fresh) {
        List<LogEntry> wanted = fresh.stream()
                .filter(e -> e.level().code() >= level.code() && isReadable(e.channel(), session.caps()))
                .toList();
        if (!wanted.isEmpty()) {
            session.send(new LogMessage(version(), fsid, wanted));
        }
    }

    /**
     * Returns whether a client's caps allow it to read a channel of the cluster log. The audit channel is restricted,
     * because it shows the commands of all tenants.
     */
    public static boolean isReadable(String channel, MonCaps reader) {
        return !channel.equals(LogEntry.AUDIT) || reader.managesKeys() || reader.allows("log", "rx");
    }

    /** Subscribes a session to the cluster log. It receives only future entries. */
    public void subscribed(MonSession session, String what) {
        session.subscribe(what, version() + 1, false);
        isWatched = true;
    }

    /** Returns the level that commands call {@code name}, such as {@code warn}, or null. */
    public static LogEntry.@Nullable Level level(String name) {
        return SUBSCRIPTIONS.get("log-" + name);
    }

    public static boolean isLogSubscription(String what) {
        return SUBSCRIPTIONS.containsKey(what);
    }

    /** Writes an entry from this monitor to the cluster log. */
    @Override
    public void log(LogEntry.Level level, String text) {
        own.log(level, text);
    }

    /** Adds an entry of an administrator ({@code ceph log}). */
    public void addClientEntry(CommandInvocation.Caller who, String text) {
        add(new LogEntry(
                who.name(), who.id(), who.addrs(), clock.now(), 0, LogEntry.Level.INFO, text, LogEntry.CLUSTER));
    }

    public void audit(LogEntry.Level level, String text) {
        own.log(level, text, LogEntry.AUDIT);
    }

    /** Called when a quorum has formed. Sends unacknowledged entries again. */
    public void quorumFormed() {
        own.sessionOpened();
    }

    /** Handles the leader's acknowledgement of this monitor's entries. */
    public void acknowledged(LogAck ack) {
        own.acknowledged(ack);
    }

    private void add(LogEntry entry) {
        if (!known.contains(LogEntryKey.of(entry))) {
            proposeSoon();
            known.add(LogEntryKey.of(entry));
            pending.add(entry.withText(oneLine(entry.text(), MAX_TEXT)));
            long most = config.get(MON_MAX_LOG_ENTRIES_PER_EVENT);
            if (most > 0 && pending.size() >= most) {
                propose();
            }
        }
    }

    /**
     * Shortens a log text and replaces its control characters. With line breaks, a sender could otherwise forge log
     * entries of other senders.
     */
    private static String oneLine(String text, int lengthMax) {
        return CONTROL.matcher(text.substring(0, Math.min(text.length(), lengthMax)))
                .replaceAll("?");
    }

    /**
     * Returns a copy of a log message whose entries carry the authenticated sender's name and address, so that they
     * cannot be forged.
     */
    public static LogMessage attributed(LogMessage m, MonSession sender) {
        List<LogEntry> entries = m.entries().stream()
                .limit(MAX_ENTRIES_A_MESSAGE)
                .map(e -> new LogEntry(
                        sender.name(),
                        sender.name().type() == EntityType.CLIENT
                                ? sender.connection().peerId()
                                : e.rank(),
                        sender.addrs(),
                        e.stamp(),
                        e.sequence(),
                        e.level(),
                        e.text(),
                        oneLine(e.channel(), MAX_CHANNEL)))
                .toList();
        return new LogMessage(m.version(), m.fsid(), entries);
    }

    /** Adds entries of a daemon or another monitor. Returns the acknowledgement to send after the commit. */
    public LogAck take(LogMessage message) {
        long last = 0;
        String channel = "";
        if (pending.size() > LogTail.MAX_ENTRIES) {
            return new LogAck(fsid, 0, channel); // Too many entries are pending. The sender repeats its entries later.
        }
        for (LogEntry e :
                message.entries().subList(0, Math.min(message.entries().size(), MAX_ENTRIES_A_MESSAGE))) {
            add(e);
            last = e.sequence();
            channel = e.channel();
        }
        return new LogAck(fsid, last, channel);
    }

    /** Returns the newest entries of a channel ({@code *} for all) with at least the given level, oldest first. */
    public List<LogEntry> last(int count, int level, String channel, MonCaps reader) {
        return tail.newestFirst()
                .filter(e -> e.level().code() >= level
                        && (channel.equals("*") || e.channel().equals(channel))
                        && isReadable(e.channel(), reader))
                .limit(Math.max(count, 0))
                .toList()
                .reversed();
    }
}
