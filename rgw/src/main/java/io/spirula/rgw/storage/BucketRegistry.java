package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.store.CachedTable;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Summarized;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.DeferredFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the metadata of all buckets, indexed by name and by owner. Both indexes are in one row of a {@link Table}, so
 * they are updated atomically and always agree.
 */
public final class BucketRegistry {
    private static final Bytes ROW = Bytes.of("buckets");
    private static final String ORPHAN = "orphan/";
    private static final String DROPPED = "dropped/";
    private static final String NEW = "new/";
    private static final String REVIVED = "revived/";

    /** The time after which the creation of a bucket cannot succeed any more. */
    private static final Duration LONGEST_CREATION = Duration.ofHours(1);

    /** The time after the revival of a bucket in which a garbage collection that began before may remove its index. */
    private static final Duration LONGEST_REVIVAL = Duration.ofDays(1);

    private static final int PARALLEL_READS = 32;
    private static final int PAGE = 1000;

    /** The number of buckets that are read by name at a time. Unlike a page, such a read has no limit in bytes. */
    private static final int CELLS_AT_ONCE = 32;

    /** The number of deleted buckets that a creation looks through for one of the same name. */
    private static final int SEARCHED_DELETIONS = 32;

    private final GatewayStore store;
    private final Table table;
    private final CachedTable cache;
    private final IdGenerator names;
    private final Function<Bucket, CompletableFuture<Void>> checkOtherZones;

    /** The placeholders that earlier creations have listed as new, so that later ones can use their ids. */
    private final Deque<Bucket> reserved = new ConcurrentLinkedDeque<>();

    BucketRegistry(
            GatewayStore store,
            Table table,
            CachedTable cache,
            IdGenerator names,
            Function<Bucket, CompletableFuture<Void>> checkOtherZones) {
        this.checkOtherZones = checkOtherZones;
        this.store = store;
        this.table = table;
        this.cache = cache;
        this.names = names;
    }

    /** Returns a bucket, or null if there is none. */
    public CompletableFuture<@Nullable Bucket> find(String tenant, String name) {
        // "a/b:c" and "a:b/c" have the same cell. Under its other name, a bucket would match the wrong policies.
        return table.find(ROW, cell(tenant, name), value -> Bucket.CODEC.fromBytes(value))
                .thenApply(found -> found != null && found.tenant().equals(tenant) ? found : null);
    }

    /**
     * Reads a bucket's metadata again. Returns null if the bucket was removed, even if another bucket has its name now.
     */
    public CompletableFuture<@Nullable Bucket> findAgain(Bucket known) {
        return find(known.tenant(), known.name())
                .thenApply(now -> now != null && now.id().equals(known.id()) ? now : null);
    }

    /** Reads a bucket's metadata like {@link #findAgain}, but fails with NoSuchBucket if it was removed. */
    public CompletableFuture<Bucket> readAgain(Bucket known) {
        return findAgain(known).thenApply(now -> {
            if (now == null) {
                throw S3Error.NO_SUCH_BUCKET.ofBucket(known.name());
            }
            return now;
        });
    }

    /**
     * Creates a bucket. Its id is listed as new from before its index exists until the bucket does, so that a crash in
     * between leaves nothing behind. The final commit lists another id, which saves the next creation a commit.
     *
     * @param draft the bucket, whose id and time of creation are replaced
     * @return the new bucket, or null if the name is taken
     */
    public CompletableFuture<@Nullable Bucket> create(Bucket draft) {
        CellAddress cell = cell(draft.tenant(), draft.name());
        Instant oldest = names.now().minus(LONGEST_CREATION.dividedBy(2));
        reserved.removeIf(old -> old.created().isBefore(oldest));
        Bucket placeholder = Objects.requireNonNullElseGet(reserved.poll(), () -> newPlaceholder(draft));
        CellAddress listing = listed(NEW, placeholder);
        return table.read(ROW, List.of(cell, listing)).thenCompose(cells -> {
            if (cells.containsKey(cell)) {
                return CompletableFuture.completedFuture(null);
            }
            // Garbage collection may have abandoned a reserved id, and a secondary zone reserves none.
            return cells.containsKey(listing) ? create(draft, placeholder) : listAndCreate(draft);
        });
    }

    private CompletableFuture<@Nullable Bucket> listAndCreate(Bucket draft) {
        Bucket placeholder = newPlaceholder(draft);
        return table.commit(new RowCompareAndSet(ROW).put(listed(NEW, placeholder), Bucket.CODEC.toBytes(placeholder)))
                .thenCompose(x -> create(draft, placeholder));
    }

    private CompletableFuture<@Nullable Bucket> create(Bucket draft, Bucket placeholder) {
        Bucket bucket = draft.copy(draft.name(), placeholder.id(), names.now());
        Bucket next = newPlaceholder(draft);
        return CompletableFuture.allOf(store.createTable(bucket.table()), evictNamesake(bucket))
                .thenCompose(x -> table.commit(new RowCompareAndSet(ROW)
                        .replace(cell(bucket.tenant(), bucket.name()), null, Bucket.CODEC.toBytes(bucket))
                        .put(owned(bucket), Bytes.EMPTY)
                        .remove(listed(NEW, placeholder), Bucket.CODEC.toBytes(placeholder))
                        .put(listed(NEW, next), Bucket.CODEC.toBytes(next))))
                .thenCompose(held -> {
                    if (!held) {
                        return abandon(placeholder).thenApply(x -> null);
                    }
                    reserved.add(next);
                    return CompletableFuture.completedFuture(bucket);
                });
    }

    private Bucket newPlaceholder(Bucket draft) {
        return draft.copy(draft.name(), names.unique(), names.now());
    }

    /**
     * Restores a bucket's metadata under its old id, so that the objects in its existing bucket index are accessible
     * again. Returns false if the name is taken.
     */
    public CompletableFuture<Boolean> restore(Bucket bucket) {
        CellAddress cell = cell(bucket.tenant(), bucket.name());
        RowCompareAndSet change = new RowCompareAndSet(ROW)
                .replace(cell, null, Bucket.CODEC.toBytes(bucket))
                .put(owned(bucket), Bytes.EMPTY);
        return find(bucket.tenant(), bucket.name())
                .thenCompose(other -> other != null
                        ? CompletableFuture.completedFuture(false)
                        : prepare(change).thenCompose(x -> table.commit(change)));
    }

    /**
     * Abandons a bucket creation: queues its index table for garbage collection, unless the creation has succeeded by
     * now.
     */
    private CompletableFuture<Boolean> abandon(Bucket bucket) {
        Bytes value = Bucket.CODEC.toBytes(bucket);
        return table.commit(
                new RowCompareAndSet(ROW).remove(listed(NEW, bucket), value).put(listed(DROPPED, bucket), value));
    }

    /** Changes a bucket. Fails with NoSuchBucket if it was removed, even if another bucket has its name now. */
    public CompletableFuture<Bucket> update(Bucket bucket, UnaryOperator<Bucket> edit) {
        CellAddress cell = cell(bucket.tenant(), bucket.name());
        return AsyncLoop.retry(attempt -> table.read(ROW, List.of(cell)).thenCompose(cells -> {
            Bytes stored = cells.get(cell);
            Bucket before = stored == null ? null : Bucket.CODEC.fromBytes(stored);
            if (before == null || !before.id().equals(bucket.id())) {
                throw S3Error.NO_SUCH_BUCKET.ofBucket(bucket.name());
            }
            Bucket after = edit.apply(before);
            RowCompareAndSet change = new RowCompareAndSet(ROW).replace(cell, stored, Bucket.CODEC.toBytes(after));
            if (!after.owner().equals(before.owner())) {
                change.remove(owned(before)).put(owned(after), Bytes.EMPTY);
            }
            return table.commit(change).thenApply(held -> AttemptOutcome.doneIf(held, after));
        }));
    }

    /**
     * Links a bucket to another owner and name, as {@code radosgw-admin bucket link} does. Its objects are unchanged.
     *
     * @return false if the bucket has changed since, or if the new name is taken
     */
    public CompletableFuture<Boolean> move(Bucket before, Bucket after) {
        CellAddress from = cell(before.tenant(), before.name());
        CellAddress to = cell(after.tenant(), after.name());
        RowCompareAndSet change = new RowCompareAndSet(ROW).expect(from, Bucket.CODEC.toBytes(before));
        if (!from.equals(to)) {
            change.expect(to, null).remove(from);
        }
        return table.commit(change.remove(owned(before))
                .put(to, Bucket.CODEC.toBytes(after))
                .put(owned(after), Bytes.EMPTY));
    }

    /** Removes a bucket from the list of its owner's buckets. The owner can still use it. */
    public CompletableFuture<Void> unlink(Bucket bucket) {
        return table.commit(new RowCompareAndSet(ROW).remove(owned(bucket))).thenAccept(x -> {});
    }

    /**
     * Removes an empty bucket. First seals the bucket index against new entries, so that a concurrent upload fails
     * instead of being lost. Garbage collection removes the index later.
     */
    public CompletableFuture<Void> remove(Bucket bucket) {
        return checkOtherZones.apply(bucket).thenCompose(x -> removeIfEmpty(bucket));
    }

    private CompletableFuture<Void> removeIfEmpty(Bucket bucket) {
        Table objects = store.table(bucket.table());
        return isEmpty(objects, bucket)
                .thenCompose(
                        empty -> empty ? objects.seal(TableSection.CURRENT) : CompletableFuture.completedFuture(false))
                .thenCompose(done -> {
                    if (!done) {
                        throw S3Error.BUCKET_NOT_EMPTY.ofBucket(bucket.name());
                    }
                    return removeSealed(bucket);
                });
    }

    /**
     * Finishes the deletion of a bucket whose index is already sealed against new entries. Does nothing if another
     * request has finished it.
     */
    public CompletableFuture<Void> removeSealed(Bucket bucket) {
        return AsyncLoop.whileTrue(() -> findAgain(bucket).thenCompose(current -> {
            if (current == null) {
                return evictDeleted(bucket).thenApply(x -> false);
            }
            CellAddress cell = cell(current.tenant(), current.name());
            Bytes value = Bucket.CODEC.toBytes(current);
            return table.commit(new RowCompareAndSet(ROW)
                            .remove(cell, value)
                            .remove(owned(current))
                            .put(listed(DROPPED, current), value))
                    .thenApply(held -> !held);
        }));
    }

    /**
     * Evicts any deleted bucket of this name from the caches of all gateways. The gateway that deleted it may be slow
     * to do so, or have crashed. This must precede every step that relies on a deletion: otherwise a gateway would go
     * on using the old index, and lose the objects that it writes there.
     */
    CompletableFuture<Void> evictDeleted(Bucket bucket) {
        return cache.evictEverywhere(ROW, cell(bucket.tenant(), bucket.name()));
    }

    /** Calls {@link #evictDeleted}, which waits for all gateways, only if the name may have been in use lately. */
    private CompletableFuture<Void> evictNamesake(Bucket bucket) {
        CellAddress cell = cell(bucket.tenant(), bucket.name());
        return table.scan(TableSection.SETTING, ROW, Bytes.of(DROPPED), SEARCHED_DELETIONS)
                .thenCompose(page -> {
                    Table.Page deleted = only(DROPPED, page);
                    boolean wasInUse = deleted.more()
                            || deleted.values(Bucket.CODEC).stream()
                                    .anyMatch(old -> cell.equals(cell(old.tenant(), old.name())));
                    return wasInUse ? evictDeleted(bucket) : CompletableFuture.allOf();
                });
    }

    /**
     * Returns whether a bucket has no versions. With Object Lock, doubtful objects count, because they may be locked.
     */
    private static CompletableFuture<Boolean> isEmpty(Table objects, Bucket bucket) {
        return AsyncLoop.all(
                bucket.objectLock()
                        ? List.of(TableSection.CURRENT, TableSection.DOUBTFUL)
                        : List.of(TableSection.CURRENT),
                section -> objects.scan(section, Bytes.EMPTY, Bytes.EMPTY, 1)
                        .thenApply(page -> page.entries().isEmpty()));
    }

    /** Returns up to {@code max} names of a user's buckets above {@code after}, in order. */
    public CompletableFuture<List<String>> owned(String user, String after, int max) {
        return owned(user, "", after, max);
    }

    /**
     * Returns, in order, up to {@code max} names of a user's buckets that start with {@code prefix} and sort after
     * {@code after}.
     */
    public CompletableFuture<List<String>> owned(String user, String prefix, String after, int max) {
        String owner = user + "/";
        String from = after.compareTo(prefix) < 0 ? prefix : after + "\0";
        return table.scan(TableSection.OWNED_BUCKET, ROW, Bytes.of(owner + from), max)
                .thenApply(page -> page.entries().stream()
                        .map(entry -> entry.column().utf8())
                        .takeWhile(column -> column.startsWith(owner + prefix))
                        .map(column -> column.substring(owner.length()))
                        .toList());
    }

    /**
     * Returns, in order, up to {@code max} of a tenant's buckets whose names start with {@code prefix} and sort after
     * {@code after}. Only an empty list marks the end.
     */
    public CompletableFuture<List<Bucket>> ofTenant(String tenant, String prefix, String after, int max) {
        String from = after.compareTo(prefix) < 0 ? prefix : after + "\0";
        Bytes start = cell(tenant, prefix).column();
        return table.scan(TableSection.BUCKET, ROW, cell(tenant, from).column(), max)
                .thenApply(page -> page.takeWhile(entry -> entry.column().startsWith(start))
                        .values(Bucket.CODEC));
    }

    /** Returns up to {@code max} of a user's buckets with names above {@code after}, in order. */
    public CompletableFuture<List<Bucket>> ownedBuckets(User user, String after, int max) {
        return owned(user.id(), after, max).thenCompose(names -> findAll(user.tenant(), names));
    }

    /** Returns the named buckets in the order of the names, and skips missing buckets. */
    public CompletableFuture<List<Bucket>> findAll(String tenant, List<String> names) {
        return table.readAll(ROW, names.stream().map(name -> cell(tenant, name)).toList(), Bucket.CODEC::fromBytes);
    }

    /** Returns a bucket's usage. */
    public CompletableFuture<StorageUsage> usage(Bucket bucket) {
        return store.table(bucket.table()).counters().thenApply(StorageUsage::of);
    }

    /** Returns a bucket's {@linkplain Summarized recent} usage, or none if its index cannot tell. */
    public CompletableFuture<StorageUsage> recentUsage(Bucket bucket) {
        return usageIfKnown(store.table(bucket.table()).recentCounters().thenApply(Summarized::value));
    }

    /**
     * Returns a bucket's recent usage, including all changes of this gateway.
     *
     * @param flush calls {@link Table#flushSummary} for the named table on all reactors
     */
    CompletableFuture<StorageUsage> usageForQuota(Bucket bucket, Function<String, CompletableFuture<Void>> flush) {
        Table index = store.table(bucket.table());
        return usageIfKnown(index.recentCounters()
                .thenCompose(first -> first.isExact()
                        ? CompletableFuture.completedFuture(first.value())
                        : flush.apply(bucket.table())
                                .thenCompose(x -> index.recentCounters())
                                .thenApply(Summarized::value)));
    }

    /** Counts a missing or damaged index as empty, because it must not fail uploads of other keys. */
    private static CompletableFuture<StorageUsage> usageIfKnown(CompletableFuture<Map<String, Long>> counters) {
        return counters.thenApply(StorageUsage::of)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, StorageUsage.NONE))
                .exceptionally(ifRemoved(StorageUsage.NONE));
    }

    /** Returns the total usage of a user's buckets. Reads the counters of several buckets in parallel. */
    public CompletableFuture<StorageUsage> usage(User user) {
        return usage(user, bucket -> usageIfKnown(store.table(bucket.table()).counters()));
    }

    /** Returns the sum of the {@link #recentUsage(Bucket)} of a user's buckets. */
    public CompletableFuture<StorageUsage> recentUsage(User user) {
        return usage(user, this::recentUsage);
    }

    CompletableFuture<StorageUsage> usage(User user, Function<Bucket, CompletableFuture<StorageUsage>> ofBucket) {
        StorageUsage.Sum sum = new StorageUsage.Sum();
        Function<Bucket, CompletableFuture<?>> add =
                bucket -> ofBucket.apply(bucket).thenAccept(sum::add);
        return AsyncLoop.<Bucket>pages(
                        last -> ownedBuckets(user, last == null ? "" : last.name(), PARALLEL_READS),
                        page -> AsyncLoop.inBatches(page.iterator(), PARALLEL_READS, add))
                .thenApply(x -> sum.total());
    }

    /**
     * Returns a handler for {@code exceptionally} that yields {@code none} if the bucket is removed or being removed.
     */
    public static <T> Function<Throwable, T> ifRemoved(T none) {
        return error -> {
            if (isRemoved(error)) {
                return none;
            }
            throw new CompletionException(Futures.cause(error));
        };
    }

    /** Returns whether an access to a bucket's table has failed because the bucket is being removed, or was. */
    private static boolean isRemoved(Throwable error) {
        Throwable cause = Futures.cause(error);
        return cause instanceof StoreException.TableOrBlobNotFound || cause instanceof StoreException.TableSealed;
    }

    /**
     * Runs an action for each bucket in sequence. Continues after a failure, and then fails at the end with the first
     * one. A bucket that is removed meanwhile is not a failure.
     */
    public CompletableFuture<Void> each(Function<Bucket, ? extends CompletableFuture<?>> action) {
        return eachPage(last -> list(last == null ? "" : last.tenant(), last == null ? "" : last.name(), PAGE), action);
    }

    /** Runs an action for each bucket of a user, like {@link #each(Function)}. */
    public CompletableFuture<Void> each(User user, Function<Bucket, ? extends CompletableFuture<?>> action) {
        return eachPage(last -> nextOwned(user, last == null ? "" : last.name()), action);
    }

    /** Runs an action for each bucket that still exists in one of some {@link #cell}s, like {@link #each(Function)}. */
    CompletableFuture<Void> each(List<CellAddress> cells, Function<Bucket, ? extends CompletableFuture<?>> action) {
        List<List<CellAddress>> batches = IntStream.range(0, Math.ceilDiv(cells.size(), CELLS_AT_ONCE))
                .mapToObj(i -> cells.subList(i * CELLS_AT_ONCE, Math.min(cells.size(), (i + 1) * CELLS_AT_ONCE)))
                .toList();
        DeferredFailure failure = new DeferredFailure();
        Function<Bucket, CompletableFuture<?>> attempt = deferring(failure, action);
        return failure.after(AsyncLoop.each(
                batches,
                batch -> failure.run(() -> table.readAll(ROW, batch, Bucket.CODEC::fromBytes)
                        .thenCompose(found -> AsyncLoop.each(found, attempt)))));
    }

    /**
     * Returns a list with only the user's next bucket, or an empty list at the end. Buckets are loaded one at a time,
     * because a bucket's configuration can take megabytes.
     */
    private CompletableFuture<List<Bucket>> nextOwned(User user, String after) {
        return owned(user.id(), after, 1)
                .thenCompose(next -> next.isEmpty()
                        ? CompletableFuture.completedFuture(List.of())
                        : find(user.tenant(), next.getFirst())
                                .thenCompose(found -> found == null
                                        ? nextOwned(user, next.getFirst())
                                        : CompletableFuture.completedFuture(List.of(found))));
    }

    /**
     * Runs an action for each bucket of a paged listing. Continues after a failure, and reports the first failure at
     * the end.
     *
     * @param next returns the page after a bucket, or the first one for null
     */
    private static CompletableFuture<Void> eachPage(
            Function<@Nullable Bucket, CompletableFuture<List<Bucket>>> next,
            Function<Bucket, ? extends CompletableFuture<?>> action) {
        DeferredFailure failure = new DeferredFailure();
        Function<Bucket, CompletableFuture<?>> attempt = deferring(failure, action);
        return failure.after(AsyncLoop.pages(next, page -> AsyncLoop.each(page, attempt)));
    }

    private static Function<Bucket, CompletableFuture<?>> deferring(
            DeferredFailure failure, Function<Bucket, ? extends CompletableFuture<?>> action) {
        return bucket -> failure.run(
                () -> FutureFailures.attempt(() -> action.apply(bucket).thenApply(x -> true))
                        .exceptionally(ifRemoved(true)));
    }

    /** Returns up to {@code max} buckets after the one with this tenant and name, in order. */
    public CompletableFuture<List<Bucket>> list(String tenant, String after, int max) {
        Bytes from = after.isEmpty() ? Bytes.EMPTY : Bytes.of(tenant + "/" + after + "\0");
        return table.scan(TableSection.BUCKET, ROW, from, max).thenApply(page -> page.values(Bucket.CODEC));
    }

    /**
     * Runs an action for each removed bucket whose table still exists, like {@link #each(Function)}.
     *
     * @param now the current time, which decides whether an unfinished bucket creation has timed out
     */
    CompletableFuture<Void> eachDropped(Instant now, Function<Bucket, ? extends CompletableFuture<?>> action) {
        Instant oldest = now.minus(LONGEST_CREATION);
        return listed(NEW, "")
                .thenCompose(begun -> AsyncLoop.each(
                        begun,
                        bucket -> bucket.created().isBefore(oldest) ? abandon(bucket) : CompletableFuture.allOf()))
                .thenCompose(x -> eachDeleted(action));
    }

    /** Runs an action for each deleted bucket whose index is not collected yet, like {@link #each(Function)}. */
    public CompletableFuture<Void> eachDeleted(Function<Bucket, ? extends CompletableFuture<?>> action) {
        return eachPage(last -> listed(DROPPED, last == null ? "" : last.id() + "\0"), action);
    }

    private CompletableFuture<List<Bucket>> listed(String list, String fromId) {
        return table.scan(TableSection.SETTING, ROW, Bytes.of(list + fromId), PAGE)
                .thenApply(page -> only(list, page).values(Bucket.CODEC));
    }

    private static Table.Page only(String list, Table.Page page) {
        return page.takeWhile(e -> e.row().equals(ROW) && e.column().startsWith(Bytes.of(list)));
    }

    /**
     * Removes deleted buckets from the garbage collection list in one commit, after their index tables were dropped.
     * Creates a table again if another zone has brought its bucket back meanwhile.
     */
    CompletableFuture<Void> forget(List<Bucket> dropped) {
        RowCompareAndSet change = new RowCompareAndSet(ROW);
        dropped.forEach(bucket -> change.remove(listed(DROPPED, bucket)));
        return AsyncLoop.each(
                        dropped,
                        PARALLEL_READS,
                        bucket -> findAgain(bucket)
                                .thenCompose(revived -> revived != null
                                        ? store.createTable(bucket.table())
                                        : CompletableFuture.allOf()))
                .thenCompose(x -> dropped.isEmpty()
                        ? CompletableFuture.allOf()
                        : table.commit(change).thenAccept(y -> {}));
    }

    /**
     * Prepares this zone to commit a bucket metadata change that comes from another zone. Creates the indexes of new
     * buckets. If the change removes buckets, extends it to record them as {@link #orphans}, because they may still
     * have objects here.
     *
     * @param change a change that expects the old value of each bucket that it changes
     */
    public CompletableFuture<Void> prepare(RowCompareAndSet change) {
        Map<String, Bucket> before = bucketsIn(change.expected());
        Map<String, Bucket> after = bucketsIn(change.values());
        for (Bucket old : before.values()) {
            if (after.remove(old.id()) == null && change.values().containsKey(cell(old.tenant(), old.name()))) {
                change.put(listed(ORPHAN, old), Bucket.CODEC.toBytes(old));
            }
        }
        return AsyncLoop.each(after.values(), added -> {
            change.remove(listed(NEW, added)).remove(listed(DROPPED, added)).remove(listed(ORPHAN, added));
            return findListed(DROPPED, added).thenCompose(dropped -> {
                if (dropped.isPresent()) {
                    change.put(
                            listed(REVIVED, added),
                            new Encoder().time(names.steadyNow()).toBytes());
                }
                return store.createTable(added.table());
            });
        });
    }

    /**
     * Returns whether another zone has recently brought back a bucket that this zone had deleted. Garbage collection
     * may then have removed the bucket's empty index late. Any other missing index is lost, and must not be replaced
     * silently.
     */
    public CompletableFuture<Boolean> wasRevived(Bucket bucket) {
        Instant oldest = names.steadyNow().minus(LONGEST_REVIVAL);
        return findListed(REVIVED, bucket)
                .thenApply(value ->
                        value.isPresent() && new Decoder(value.get()).time().isAfter(oldest));
    }

    private CompletableFuture<Optional<Bytes>> findListed(String list, Bucket bucket) {
        Bytes column = listed(list, bucket).column();
        return table.scanUpTo(TableSection.SETTING, ROW, column, ROW, 1)
                .thenApply(page -> page.entries().stream()
                        .filter(entry -> entry.column().equals(column))
                        .map(Table.Entry::value)
                        .findFirst());
    }

    private static Map<String, Bucket> bucketsIn(Map<CellAddress, Optional<Bytes>> cells) {
        Map<String, Bucket> byId = new TreeMap<>();
        cells.forEach((cell, value) -> value.filter(x -> cell.section() == TableSection.BUCKET)
                .map(Bucket.CODEC::fromBytes)
                .ifPresent(bucket -> byId.put(bucket.id(), bucket)));
        return byId;
    }

    /**
     * Returns the first page of the orphans: buckets that another zone has removed or renamed. They may still have
     * objects here.
     */
    public CompletableFuture<List<Bucket>> orphans() {
        return listed(ORPHAN, "");
    }

    /**
     * Removes a bucket from the list of {@link #orphans}, the buckets that another zone has removed or renamed. If
     * {@code drop} is set, queues the bucket's index for garbage collection.
     */
    public CompletableFuture<Boolean> release(Bucket orphan, boolean drop) {
        Bytes value = Bucket.CODEC.toBytes(orphan);
        RowCompareAndSet change = new RowCompareAndSet(ROW).remove(listed(ORPHAN, orphan), value);
        return table.commit(drop ? change.put(listed(DROPPED, orphan), value) : change);
    }

    /** Returns whether a change only creates or deletes a bucket, or updates the lists of such buckets. */
    public static boolean isCreationOrDeletion(RowCompareAndSet change) {
        List<TableSection> sections =
                change.values().keySet().stream().map(CellAddress::section).toList();
        return change.row().equals(ROW)
                && sections.contains(TableSection.SETTING)
                && Collections.frequency(sections, TableSection.BUCKET) <= 1;
    }

    /** Returns the key of the table row that holds the metadata of all buckets. */
    public static Bytes row() {
        return ROW;
    }

    /** Returns the address of a bucket's metadata within the table row that holds all buckets. */
    public static CellAddress cell(String tenant, String name) {
        return new CellAddress(TableSection.BUCKET, Bytes.of(tenant + "/" + name));
    }

    private static CellAddress owned(Bucket bucket) {
        return new CellAddress(TableSection.OWNED_BUCKET, Bytes.of(bucket.owner() + "/" + bucket.name()));
    }

    /**
     * Returns whether a metadata entry is read only by listings, as the entries of a user's bucket list are. Such
     * entries are never cached.
     */
    static boolean isOnlyListed(Bytes row, CellAddress cell) {
        return cell.section() == TableSection.OWNED_BUCKET || cell.section() == TableSection.SETTING && row.equals(ROW);
    }

    private static CellAddress listed(String list, Bucket bucket) {
        return new CellAddress(TableSection.SETTING, Bytes.of(list + bucket.id()));
    }
}
