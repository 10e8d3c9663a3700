package io.spirula.mds.harness;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.AuthCaps;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.caps.MdsCaps;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.monclient.AuditLog;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.msgr.Connection;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.mds.rank.Rank;
import io.spirula.mds.rank.RankCommands;
import io.spirula.mds.state.ClientPermissions;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.MetadataPoolIo;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A file system with one real {@link Rank} on {@link MemoryPools}. The class plays the monitors, and its calls run the
 * reactor until their replies arrive. Tests that need monitors, OSDs or several ranks are in the module {@code it}.
 */
public final class TestFileSystem {
    public static final long METADATA_POOL = 1;
    public static final long DATA_POOL = 2;
    public static final RequestArgs GETATTR = new RequestArgs.Getattr(CapBits.FILE_SHARED);
    public static final RequestArgs WRITE = new RequestArgs.Open(RequestArgs.Open.READ_WRITE, 0, FileLayout.NONE, 0);

    public final ManualReactor reactor = new ManualReactor();
    public final MemoryPools pools = new MemoryPools();
    public final List<String> auditLog = new ArrayList<>();
    public final List<String> clusterLog = new ArrayList<>();

    /** The states that daemons have asked for. */
    public final List<MdsState> requestedStates = new ArrayList<>();

    public final TestClient admin;

    /** The user of the following calls. */
    public CallerCredentials caller = CallerCredentials.ROOT;

    private final long heapBytes;
    private MdsSettings settings;
    private final List<TestClient> clients = new ArrayList<>();
    private MdsMap mdsMap = MdsMap.EMPTY.with(map -> {
        map.name = "a";
        map.sessionTimeoutSeconds = 30;
        map.metadataPool = METADATA_POOL;
        map.dataPools.add(DATA_POOL);
        map.in.add(0);
    });
    private OsdMap osdMap = OsdMap.builder()
            .epoch(1)
            .poolNames(new TreeMap<>(Map.of(METADATA_POOL, "metadata", DATA_POOL, "data")))
            .build();
    private Daemon daemon;

    public TestFileSystem() {
        this(Long.MAX_VALUE);
    }

    /** @param heapBytes the size of the heap from which the MDS derives its limits */
    public TestFileSystem(long heapBytes) {
        this.heapBytes = heapBytes;
        settings = MdsSettings.of(Config.defaults(), heapBytes);
        daemon = new Daemon();
        daemon.assign(MdsState.CREATING);
        awaitActive();
        admin = client("admin", "allow *", 1);
    }

    /** One process of an MDS, with the monitors' services for it. */
    public final class Daemon implements RankClusterAccess, Rank.BeaconControl, MetadataPoolIo.FailureHandler {
        public final Rank rank;
        private final ManualReactor.Scope scope = reactor.newScope();
        private final AuditLog audit = new AuditLog(reactor, auditLog::add);
        private final LogRateLimiter logLimit = new LogRateLimiter(reactor);
        private final CommandTable commands = new CommandTable();
        private MdsState wanted = MdsState.STANDBY;

        /** Starts a daemon that holds no rank yet. */
        @SuppressWarnings("NullAway") // The rank keeps this object, but does not call it before the constructor ends.
        private Daemon() {
            var pool = new MetadataPoolIo(pools.connect(scope), METADATA_POOL, 0, this);
            rank = new Rank(
                    settings,
                    scope,
                    this,
                    pool,
                    this,
                    List.of(),
                    new PerfRegistry(),
                    new ThrottleLedger(scope.clock()));
            new RankCommands(commands, () -> rank).register();
            tick();
        }

        private void tick() {
            scope.schedule(Duration.ofSeconds(1), () -> {
                rank.tick();
                tick();
            });
        }

        /** Gives the daemon a state in a new map. */
        public void assign(MdsState next) {
            wanted = next;
            mdsMap = mdsMap.with(map -> map.epoch++);
            assertThat(rank.enter(next)).as("the rank enters %s", next).isTrue();
            if (next == MdsState.RECONNECT) {
                clients.forEach(TestClient::reconnect);
            }
        }

        void send(Duration latency, Connection from, Message message) {
            scope.schedule(latency, () -> {
                if (!from.isClosed()) {
                    rank.dispatch(from, message);
                }
            });
        }

        @Override
        public void want(MdsState next) {
            if (next != wanted) {
                assertThat(wanted.mayRequest(next))
                        .as("%s may follow %s", next, wanted)
                        .isTrue();
                wanted = next;
                requestedStates.add(next);
                if (next != MdsState.STOPPED) {
                    scope.execute(() -> assign(next));
                }
            }
        }

        @Override
        public boolean isLaggy() {
            return false;
        }

        @Override
        public MdsMap mdsMap() {
            return mdsMap;
        }

        @Override
        public void sendToRank(int number, Bytes message) {
            throw new AssertionError("there is only one rank");
        }

        @Override
        public OsdMap osdMap() {
            return osdMap;
        }

        @Override
        public void withNewestOsdMap(Runnable then) {
            scope.execute(then);
        }

        @Override
        public void blocklist(EntityAddr client, Runnable then) {
            osdMap = osdMap.toBuilder().epoch(osdMap.epoch() + 1).build();
            scope.execute(then);
        }

        @Override
        public void removeSnapshots(List<Long> snapshots, Runnable then) {
            scope.execute(then);
        }

        @Override
        public ClientPermissions accessOf(Connection peer) {
            String caps = AuthCaps.decode(requireNonNull(peer.authenticated()).caps());
            return new ClientPermissions(
                    MdsCaps.of(caps, mdsMap.name(), peer.socketAddr().ip()));
        }

        @Override
        public ClusterLog log() {
            return (level, text) -> clusterLog.add(text);
        }

        @Override
        public LogRateLimiter logLimit() {
            return logLimit;
        }

        @Override
        public AuditLog audit() {
            return audit;
        }

        @Override
        public void refused(String why) {
            throw new IllegalStateException("the MDS restarts: " + why);
        }

        @Override
        public void damaged(String why) {
            throw new IllegalStateException("the rank is damaged: " + why);
        }
    }

    /** Returns the daemon that holds the rank. */
    public Daemon daemon() {
        return daemon;
    }

    public Rank rank() {
        return daemon.rank;
    }

    /** Sets the options of the daemons that start from now on. */
    public void configure(Map<String, String> options) {
        settings = MdsSettings.of(Config.defaults().with(options), heapBytes);
    }

    public Daemon newStandby() {
        return new Daemon();
    }

    /** Crashes the daemon, and waits until another one has taken the rank over. */
    public void restart() {
        replace(new Daemon(), MdsState.REPLAY);
        awaitActive();
    }

    /** Crashes the daemon, and gives the rank to another one. Ends all stalls of the pools. */
    public void replace(Daemon successor, MdsState state) {
        daemon.scope.crash();
        pools.resume();
        daemon = successor;
        daemon.assign(state);
    }

    public void awaitActive() {
        reactor.runUntil(daemon.rank::isActive);
    }

    /** Returns a new client. Clients with the same capabilities have the same key. */
    public TestClient client(String caps) {
        return client(caps.replaceAll("\\W", ""), caps, 1);
    }

    /** @param nonce the nonce in the address that the client states */
    public TestClient client(String key, String caps, int nonce) {
        int number = clients.size() + 1;
        var identity = new AuthenticatedPeer(
                EntityName.client(key),
                4000L + number,
                new Encoder().string(caps).toBytes());
        clients.add(new TestClient(this, identity, EntityAddr.msgr2("10.0.3." + number, 0, nonce)));
        return clients.getLast();
    }

    /** Returns the oldest session of a key. */
    public MdsSession session(String key) {
        return rank().sessions().stream()
                .filter(each -> each.account.key.equals(key))
                .findFirst()
                .orElseThrow();
    }

    /** Runs a command of {@code ceph tell}. */
    public CommandHandlerResult tell(Json command) {
        return await(startTell(command));
    }

    public CompletableFuture<CommandHandlerResult> startTell(Json command) {
        CompletableFuture<CommandHandlerResult> outcome = new CompletableFuture<>();
        daemon.commands.run(
                CommandInvocation.parse(
                        List.of(Json.render(command, "json").utf8()), Bytes.EMPTY, CommandInvocation.Caller.NOBODY),
                outcome::complete);
        return outcome;
    }

    public CommandHandlerResult tell(String prefix) {
        return tell(Json.object().put("prefix", prefix));
    }

    public CompletableFuture<ClientReply> start(
            TestClient by, MdsOp op, RequestArgs args, FilePath path, FilePath path2, String data) {
        return by.start(ClientRequest.of(++by.lastTid, op, caller, args, path, path2, reactor.now(), Bytes.of(data)));
    }

    public ClientReply call(TestClient by, MdsOp op, RequestArgs args, String path) {
        return call(by, op, args, path(path));
    }

    public ClientReply call(TestClient by, MdsOp op, RequestArgs args, FilePath path) {
        return await(start(by, op, args, path, FilePath.NONE, ""));
    }

    /** @param mode in octal digits */
    public ClientReply make(TestClient by, MdsOp op, String path, String mode) {
        return call(by, op, new RequestArgs.MknodMkdir(Integer.parseInt(mode, 8), 0), path);
    }

    public ClientReply mkdir(TestClient by, String path) {
        return make(by, MdsOp.MKDIR, path, "777");
    }

    public ClientReply setxattr(TestClient by, String path, String name, String value) {
        return await(start(by, MdsOp.SETXATTR, new RequestArgs.Setxattr(0, 0), path(path), path(name), value));
    }

    public ClientReply setattr(TestClient by, String path, int mask, String mode, long size) {
        var owner = new ModeAndOwner(Integer.parseInt(mode, 8), 0, 0);
        Instant time = Instant.EPOCH;
        return call(by, MdsOp.SETATTR, new RequestArgs.Setattr(mask, owner, time, time, time, size, 0), path);
    }

    /** Creates a file whose objects have 10 bytes each, and closes it. Returns its inode number. */
    public long writeFile(String path, int objects) {
        long ino = target(call(admin, MdsOp.CREATE, WRITE, path)).ino();
        IntStream.range(0, objects)
                .forEach(i -> pools.object(DATA_POOL, FileLayout.objectName(ino, i)).data = Bytes.zeros(10));
        admin.flushSize(ino, ((objects - 1L) << 22) + 10);
        admin.closeFiles();
        pass(1);
        return ino;
    }

    public InodeStat stat(String path) {
        return target(call(admin, MdsOp.GETATTR, GETATTR, path));
    }

    /** Returns the inode of a reply that must be successful. */
    public static InodeStat target(ClientReply reply) {
        assertThat(reply.result()).isZero();
        return requireNonNull(reply.target());
    }

    public static FilePath path(String path) {
        return FilePath.of(FilePath.ROOT_INO, path);
    }

    public void pass(int seconds) {
        reactor.runFor(Duration.ofSeconds(seconds));
    }

    public <T> T await(CompletableFuture<T> result) {
        reactor.runUntil(result::isDone);
        return result.join();
    }
}
