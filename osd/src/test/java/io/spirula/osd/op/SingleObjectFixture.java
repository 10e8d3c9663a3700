package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.ObjectLocator;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.msgr.RequestCostAccount;
import io.spirula.common.pg.ReqId;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Executes vectors of operations on one object in a memory store, as a placement group without other clients would. */
final class SingleObjectFixture {
    static final CollectionId COLLECTION = CollectionId.of(ShardPgId.replica(new PgId(1, 0)));
    static final ObjectId ID = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object"), 0);
    static final Instant NOW = Instant.ofEpochSecond(1_700_000_000L);

    final ObjectStore store;
    final ObjectContextCache contexts;
    final OpEnvironment environment;
    final PgLog log =
            new PgLog(new PgMetaObject(ShardPgId.replica(new PgId(1, 0))), () -> new PgLog.Limits(100, 2, 100, 100));
    /** The time since {@link #NOW} by the OSD's clock. */
    Duration passed = Duration.ZERO;

    /** The snapshots that the client of {@link #run} names. */
    SnapContext snaps = SnapContext.EMPTY;

    /** The time that passes whenever the OSD reads its monotonic clock. */
    Duration tick = Duration.ZERO;

    RequestCostAccount cost = RequestCostAccount.FREE;

    private long version;
    /** The only other object, from which this one can be copied. */
    @Nullable
    SingleObjectFixture source;

    /** Whether an operation has tried to read another object. */
    boolean hasReadOthers;

    SingleObjectFixture() {
        this(ObjectClassRegistry.NONE, OpLimits.DEFAULT);
    }

    SingleObjectFixture(ObjectClassRegistry classes, OpLimits limits) {
        store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);
        store.submit(new Transaction().add(new Transaction.CreateCollection(COLLECTION)), () -> {});
        contexts = new ObjectContextCache(
                store, COLLECTION, 16, new CacheCounters(), id -> EVersion.ZERO, (_, unlock) -> unlock.run());
        Clock clock = new Clock() {
            @Override
            public Instant now() {
                return NOW.plus(passed);
            }

            @Override
            public long nanoTime() {
                passed = passed.plus(tick);
                return passed.toNanos();
            }
        };
        environment = new OpEnvironment(
                store,
                (object, size, offset, length, done) -> store.read(COLLECTION, object, offset, length, done),
                COLLECTION,
                clock,
                new SplittableRandom(1),
                () -> limits,
                classes,
                true,
                0,
                PoolSnapState.NONE,
                new Nobody(),
                new SourceObject(),
                object -> log.recentRequests(object));
    }

    /** A {@link WatchRegistry} without connected clients. */
    private record Nobody() implements WatchRegistry {
        @Override
        public long nextNotifyId() {
            return 77;
        }

        @Override
        public boolean isConnected(ObjectId object, long cookie, EntityId client) {
            return false;
        }

        @Override
        public int watchSeconds() {
            return 30;
        }

        @Override
        public int notifySeconds() {
            return 30;
        }
    }

    /** Reads {@link #source} under the name "source". */
    private final class SourceObject implements CopySourceReader {
        @Override
        public @Nullable ObjectId find(ObjectLocator place, Bytes name) {
            return ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, name, 0);
        }

        @Override
        public void read(Source from, List<ObjectOp> ops, SourceReadCallback done) {
            hasReadOthers = true;
            if (source == null
                    || !source.contexts.load(ID).exists()
                    || !from.object().name().equals(Bytes.of("source"))) {
                done.read(-Errno.ENOENT, 0, Bytes.EMPTY);
                return;
            }
            SingleObjectFixture.Executed read = source.run(ops.toArray(ObjectOp[]::new));
            done.read(
                    read.result,
                    read.execution.userVersion(),
                    read.outcomes.getLast().output());
        }
    }

    /** The result of a vector, and the outcome of each of its operations. */
    record Executed(int result, List<OpExecution.OpResult> outcomes, OpExecution execution) {
        Bytes output(int index) {
            return outcomes.get(index).output();
        }
    }

    Executed run(ObjectOp... ops) {
        ClientRequestOrigin source = new ClientRequestOrigin(
                new ReqId(new EntityId(EntityType.CLIENT, 4), ++version, 0), EntityAddr.NONE, NOW);
        OpExecution x = new OpExecution(
                environment,
                contexts.load(ID),
                source,
                List.of(ops),
                new OpResourceBudget(environment.limits().get(), cost, ClassCallOps.LOG::warn),
                snaps);
        boolean[] done = new boolean[1];
        x.run(() -> done[0] = true);
        if (!done[0]) {
            throw new IllegalStateException("still running");
        }
        if (x.isModified()) {
            Transaction transaction = new Transaction();
            for (LogEntryWithChanges step : x.seal(new EVersion(1, version), version - 1, snaps)) {
                transaction.addAll(COLLECTION, step.changes());
                log.append(step.entry());
                version = step.entry().version().version();
            }
            store.submit(transaction, () -> {});
        }
        return new Executed(x.result(), x.outcomes(), x);
    }

    int result(ObjectOp... ops) {
        return run(ops).result();
    }

    /** Returns the object's data as a client reads it. */
    String contents() {
        return run(read(0, 0)).output(0).utf8();
    }

    /** Drops the cached object context, as a restart of the OSD does. */
    void restart() {
        contexts.clear();
    }

    static ObjectOp extent(OsdOpCode code, long offset, long length, String data) {
        return new ObjectOp(code, new ObjectOpArgs.Extent(offset, length, 0, 0), Bytes.of(data));
    }

    static ObjectOp read(long offset, long length) {
        return extent(OsdOpCode.READ, offset, length, "");
    }

    static ObjectOp write(long offset, String data) {
        return extent(OsdOpCode.WRITE, offset, data.length(), data);
    }

    static ObjectOp writeFull(String data) {
        return extent(OsdOpCode.WRITEFULL, 0, data.length(), data);
    }

    static ObjectOp append(String data) {
        return extent(OsdOpCode.APPEND, 0, data.length(), data);
    }

    static ObjectOp truncate(long size) {
        return extent(OsdOpCode.TRUNCATE, size, 0, "");
    }

    static ObjectOp zero(long offset, long length) {
        return extent(OsdOpCode.ZERO, offset, length, "");
    }

    static ObjectOp call(String className, String method, Bytes input) {
        ObjectOpArgs.ClassMethodCallArgs args =
                new ObjectOpArgs.ClassMethodCallArgs(className.length(), method.length(), 0, input.size());
        return new ObjectOp(OsdOpCode.CALL, args, Bytes.concat(List.of(Bytes.of(className + method), input)));
    }

    static ObjectOp createOp(boolean exclusive) {
        ObjectOp op = new ObjectOp(OsdOpCode.CREATE);
        return exclusive ? op.withFlags(ObjectOp.FLAG_EXCL) : op;
    }

    static ObjectOp remove() {
        return new ObjectOp(OsdOpCode.DELETE);
    }

    static ObjectOp stat() {
        return new ObjectOp(OsdOpCode.STAT);
    }

    static ObjectOp xattr(OsdOpCode code, String name, String value) {
        return new ObjectOp(code, new ObjectOpArgs.Xattr(name.length(), value.length(), 0, 0), Bytes.of(name + value));
    }

    static ObjectOp compareXattr(String name, String value, int comparison) {
        return new ObjectOp(
                OsdOpCode.CMPXATTR,
                new ObjectOpArgs.Xattr(name.length(), value.length(), comparison, 1),
                Bytes.of(name + value));
    }

    static ObjectOp assertVersion(long version) {
        return new ObjectOp(OsdOpCode.ASSERT_VER, new ObjectOpArgs.AssertVersion(version), Bytes.EMPTY);
    }

    static ObjectOp omapSet(String... pairs) {
        Map<String, String> map = new TreeMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            map.put(pairs[i], pairs[i + 1]);
        }
        return new ObjectOp(
                OsdOpCode.OMAPSETVALS,
                new Encoder()
                        .map(map, (k, o) -> o.string(k), (v, o) -> o.string(v))
                        .toBytes());
    }

    static ObjectOp omapValues(String after, long max, String prefix) {
        return new ObjectOp(
                OsdOpCode.OMAPGETVALS,
                new Encoder().string(after).u64(max).string(prefix).toBytes());
    }

    static ObjectOp omapKeys(String after, long max) {
        return new ObjectOp(
                OsdOpCode.OMAPGETKEYS, new Encoder().string(after).u64(max).toBytes());
    }

    static ObjectOp omapByKeys(OsdOpCode code, String... keys) {
        return new ObjectOp(
                code, new Encoder().list(List.of(keys), (k, o) -> o.string(k)).toBytes());
    }

    static ObjectOp omapCompare(String key, String value, int operator) {
        return new ObjectOp(
                OsdOpCode.OMAP_CMP,
                new Encoder().u32(1).string(key).string(value).u32(operator).toBytes());
    }

    /**
     * Returns the pairs of an omap listing as {@code key=value} texts, followed by "more" if the listing was truncated.
     */
    static List<String> listing(Bytes output, boolean values) {
        io.spirula.common.encoding.Decoder in = new io.spirula.common.encoding.Decoder(output);
        List<String> texts = new ArrayList<>();
        int count = in.i32();
        for (int i = 0; i < count; i++) {
            String key = in.string();
            texts.add(values ? key + "=" + in.string() : key);
        }
        if (in.bool()) {
            texts.add("more");
        }
        return texts;
    }
}
