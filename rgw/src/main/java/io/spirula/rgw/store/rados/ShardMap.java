package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import io.spirula.rgw.store.rados.overflow.OverflowOmapStore;
import io.spirula.rgw.store.rados.summary.ShardDirectory;
import io.spirula.rgw.store.rados.summary.ShardSummary;
import io.spirula.rgw.store.rados.summary.SummaryContext;
import io.spirula.rgw.store.rados.summary.SummaryPublisher;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * This gateway's cached map from row ranges to the shards of one table. Shards that other gateways have created are
 * found through their predecessor's link, or in the shard directory that the first shard keeps.
 */
final class ShardMap {
    /** The time for which the result of a {@link ShardSearch} is used again, because a search lists a whole pool. */
    private static final long SEARCH_NANOS = Duration.ofMinutes(1).toNanos();

    /** The numbers of shards that a lookup reads while the cache has most of them, and before that. */
    private static final int SMALL_PAGE = 16;

    private static final int LARGE_PAGE = 512;

    final String table;
    private final OverflowOmapStore objects;
    private final RandomGenerator random;
    private final long shardBytes;
    private final NavigableMap<Bytes, TableShard> shards = new TreeMap<>();

    private final ShardDirectory directory;
    private @Nullable SummaryPublisher publisher;

    /** The number of shards that the directory had at the last lookup; 0 if that is not known. */
    private long listed;

    /** The average entry size in bytes in the latest scan of each section, which sizes the next omap read. */
    final Map<TableSection, Long> entryBytes = new EnumMap<>(TableSection.class);

    /** The shards whose size must be checked when the resharder has time. */
    final LinkedHashSet<TableShard> deferred = new LinkedHashSet<>();

    /** The latest search for shards, which may be in flight, and the time of its start. */
    private @Nullable CompletableFuture<ShardSearch> search;

    private long searchedNanos;

    ShardMap(String table, ShardOmapStore objects, RandomGenerator random, long shardBytes) {
        this.table = table;
        this.objects = new OverflowOmapStore(objects);
        this.random = random;
        this.shardBytes = shardBytes;
        directory = new ShardDirectory(objects, firstObject(table));
        reset();
    }

    /** Returns the name of a table's first object. */
    static Bytes firstObject(String table) {
        return Bytes.of("table." + table);
    }

    /** Returns a name for the object of a new shard. Names of tables have no slash. */
    Bytes newObject() {
        return Bytes.of(objectPrefix(table) + HexFormat.of().toHexDigits(random.nextLong()));
    }

    /** Returns the common prefix of the names of a table's objects, except for the first one. */
    static String objectPrefix(String table) {
        return "table." + table + "/";
    }

    /** Returns the error for the rows of a shard that is lost. */
    StoreException.Damaged lost(TableShard shard) {
        return new StoreException.Damaged("table '" + table + "' has lost its shard " + shard.object.utf8(), shard.row);
    }

    /** Adds the shards that a search of the pool finds, so that rows behind a damaged shard can be reached. */
    CompletableFuture<Void> addShardsInPool(long nowNanos) {
        if (search == null
                || search.isCompletedExceptionally()
                || search.isDone() && nowNanos - searchedNanos > SEARCH_NANOS) {
            search = ShardSearch.run(objects, table);
            searchedNanos = nowNanos;
        }
        return search.thenAccept(
                found -> found.intact().forEach((row, object) -> learn(new ShardState.ShardRef(row, object))));
    }

    OverflowOmapStore objects() {
        return objects;
    }

    /** Discards all cached shards, because the table was dropped and perhaps created again. */
    void reset() {
        shards.clear();
        deferred.clear();
        add(new ShardState.ShardRef(Bytes.EMPTY, firstObject(table)), ShardState.INITIAL);
    }

    TableShard first() {
        return shards.firstEntry().getValue();
    }

    List<TableShard> all() {
        return List.copyOf(shards.values());
    }

    private TableShard add(ShardState.ShardRef link, @Nullable ShardState state) {
        // Random, so that some gateway checks the shard's size even if each of many gateways writes little.
        TableShard shard = new TableShard(link, state, random.nextLong(Math.max(1, shardBytes / 8)));
        shards.put(link.row(), shard);
        return shard;
    }

    /** Returns the shard that holds a row according to the cached map, which may be stale. */
    TableShard find(Bytes row) {
        while (true) {
            TableShard shard = shards.floorEntry(row).getValue();
            ShardState state = shard.state;
            if (state == null || state.next() == null || state.covers(row)) {
                return shard;
            }
            follow(state.next());
        }
    }

    /** Returns the cached view of the shard that a link from the preceding shard refers to. */
    TableShard follow(ShardState.ShardRef link) {
        TableShard known = shards.get(link.row());
        if (known != null && known.object.equals(link.object())) {
            return known;
        }
        return add(link, null);
    }

    private TableShard before(TableShard shard) {
        Map.Entry<Bytes, TableShard> entry = shards.lowerEntry(shard.row);
        return entry == null ? first() : entry.getValue();
    }

    /** Removes a shard whose object is gone from the cached map and from the list of release 0.1. */
    CompletableFuture<Boolean> forget(ShardState.ShardRef link) {
        TableShard known = shards.get(link.row());
        if (known != null && known.object.equals(link.object())) {
            shards.remove(link.row());
        }
        if (search != null && search.state() == Future.State.SUCCESS) {
            search.resultNow().intact().remove(link.row(), link.object());
        }
        Bytes key = Bytes.concat(List.of(OmapKeys.SHARDS, link.row()));
        return objects.write(
                first().object, new ShardWrite().expect(key, link.object()).remove(List.of(key)));
    }

    void forgetState(TableShard shard) {
        if (shards.remove(shard.row, shard)) {
            add(shard.link(), null);
        }
    }

    /** Adds a shard that may no longer exist, unless one with its first row is cached. */
    void learn(ShardState.ShardRef link) {
        if (!shards.containsKey(link.row())) {
            add(link, null);
        }
    }

    /** Returns whether a row lies behind the cached shards, so that following their links could take long. */
    boolean needsLookUp(Bytes row) {
        ShardState state = shards.floorEntry(row).getValue().state;
        ShardState.ShardRef next = state == null ? null : state.next();
        return next != null && next.row().compareTo(row) < 0;
    }

    /** Caches the shards that the directory lists at a row. Without a readable directory, links lead there. */
    CompletableFuture<Void> lookUp(Bytes row) {
        return withoutDirectoryErrors(AsyncLoop.whileTrue(() -> directory
                .lookUp(
                        shards.floorEntry(row).getValue().link(),
                        row,
                        listed > 0 && shards.size() + SMALL_PAGE >= listed ? SMALL_PAGE : LARGE_PAGE)
                .thenApply(found -> {
                    listed = found.isShort() ? 0 : found.total();
                    found.records().forEach(record -> learn(record.shard()));
                    found.legacy().forEach(this::learn);
                    return found.isShort();
                })));
    }

    /** Returns the presumed predecessor of a shard. The first shard is its own predecessor. */
    CompletableFuture<TableShard> predecessor(TableShard shard) {
        TableShard cached = before(shard);
        ShardState state = cached.state;
        if (shard.row.isEmpty() || state != null && shard.link().equals(state.next())) {
            return CompletableFuture.completedFuture(cached);
        }
        return withoutDirectoryErrors(directory
                        .lookUp(cached.link(), shard.row, 1)
                        .thenAccept(found -> {
                            for (ShardSummary record : found.records()) {
                                if (record.isObserved() && record.shard().row().compareTo(shard.row) < 0) {
                                    shards.subMap(record.shard().row(), false, shard.row, false)
                                            .clear(); // They have been merged.
                                    learn(record.shard());
                                }
                            }
                        }))
                .thenApply(x -> before(shard));
    }

    private static CompletableFuture<Void> withoutDirectoryErrors(CompletableFuture<Void> lookup) {
        return lookup.exceptionallyCompose(FutureFailures.ignoring(MalformedInput.class))
                .exceptionallyCompose(RadosErrors.ifMissingOrDamaged(CompletableFuture::allOf));
    }

    ShardDirectory directory() {
        return directory;
    }

    SummaryPublisher publisher(RadosStoreContext context) {
        if (publisher == null) {
            Resharder resharder = context.resharder();
            publisher = new SummaryPublisher(new SummaryContext(
                    table,
                    directory,
                    new TableSummaryReader(context, this)::observe,
                    context.reactor(),
                    random,
                    resharder.background(),
                    resharder::isClosed));
        }
        return publisher;
    }

    /** Publishes a shard whose range has changed. The private map of a repair leaves that to the sweep. */
    void resharded(Bytes row) {
        if (publisher != null) {
            publisher.changed(row);
        }
    }

    CompletableFuture<Void> flushSummary() {
        return publisher == null ? CompletableFuture.allOf() : publisher.flush();
    }
}
