package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.repair.MissingIndexSearch;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.rgw.zone.ZoneJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps users, buckets and settings the same in all zones. Only the master zone commits changes of this metadata.
 *
 * <p>A secondary zone forwards each conditional write unchanged to the master, so all S3, IAM, SNS and admin operations
 * work in every zone. The secondary then copies the resulting values, so its clients see their own changes immediately.
 * It fetches all other changes by comparing its metadata with the master's, page by page, whenever the master's change
 * counter has moved.
 *
 * <p>Each copied value is stored only if the local value has not changed since the request to the master. So a late
 * reply cannot overwrite a newer value.
 */
final class MetadataSync {
    private static final String CHANGES = "changes";
    private static final int PAGE = 1000;
    private static final int PARALLEL = 16;
    private static final int MAX_ATTEMPTS = 3;
    private static final Bytes SETTINGS = Bytes.of("setting.");
    private static final Bytes GLOBAL = Bytes.of("setting." + GatewayMetadata.GLOBAL);

    /**
     * The start positions of the kinds of metadata to sync. They are ordered so that a record, such as a user, is
     * copied before the records that refer to it.
     */
    private static final List<ScanPosition> SECTIONS = List.of(
            ScanPosition.start(TableSection.USER),
            ScanPosition.start(TableSection.USER_ALIAS),
            new ScanPosition(TableSection.SETTING, SETTINGS, Bytes.EMPTY),
            ScanPosition.start(TableSection.BUCKET),
            ScanPosition.start(TableSection.OWNED_BUCKET));

    /**
     * The time after which all metadata is compared with the master zone even if the master's change counter has not
     * moved.
     */
    private static final Duration LONGEST_TRUST = Duration.ofMinutes(1);

    private final RealmView zones;
    private final Table root;
    private final Table uncached;

    /**
     * The {@link RealmMembership#term} and the master zone's change count at the start of the last complete metadata
     * sync.
     */
    private String copied = "";

    private long trustedUntilNanos;

    MetadataSync(RealmView zones) {
        this.zones = zones;
        this.root = zones.metadata().root();
        this.uncached = zones.metadata().uncachedRoot();
    }

    /**
     * Returns whether a metadata cell is replicated to all zones. The pools of storage classes, for example, are local
     * to each zone.
     */
    private static boolean isShared(Bytes row, CellAddress cell) {
        return cell.section() == TableSection.SETTING
                ? row.startsWith(SETTINGS)
                        && !(row.equals(GLOBAL) && cell.column().startsWith(Bytes.of(StorageClassPlacement.SETTING)))
                : SECTIONS.stream().anyMatch(start -> start.section() == cell.section());
    }

    /**
     * Commits a metadata change that originates in this zone: locally if this is the master zone, and otherwise by
     * forwarding it to the master.
     */
    CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        List<ZoneRpc.MetadataCellValue> values = shared(change.row(), change.values());
        if (values.isEmpty() || !zones.membership().isInRealm()) {
            return root.commit(change);
        }
        // An administrator may have chosen another master since the period was last read.
        return zones.refresh()
                .thenCompose(membership -> !membership.isInRealm() || membership.isMaster()
                        ? root.commit(change.add(CHANGES, 1))
                        : commitAtMaster(change, values));
    }

    private CompletableFuture<Boolean> commitAtMaster(RowCompareAndSet change, List<ZoneRpc.MetadataCellValue> values) {
        List<ZoneRpc.MetadataCellValue> expected = shared(change.row(), change.expected());
        List<CellAddress> cells = Stream.concat(expected.stream(), values.stream())
                .map(ZoneRpc.MetadataCellValue::cell)
                .distinct()
                .toList();
        return forward(new ZoneRpc.MetadataCommitRequest(change.row(), expected, values, cells), MAX_ATTEMPTS)
                .exceptionally(error -> {
                    throw new SyncException(
                            "users and buckets are changed by the master zone: " + SyncException.reason(error));
                });
    }

    private static List<ZoneRpc.MetadataCellValue> shared(Bytes row, Map<CellAddress, Optional<Bytes>> cells) {
        return cells.entrySet().stream()
                .filter(entry -> isShared(row, entry.getKey()))
                .map(entry -> new ZoneRpc.MetadataCellValue(
                        entry.getKey(), entry.getValue().orElse(null)))
                .toList();
    }

    /** Fetches a bucket's metadata from the master zone now, without waiting for the next metadata sync. */
    CompletableFuture<Boolean> refresh(ZoneRpc.BucketName bucket) {
        CellAddress cell = BucketRegistry.cell(bucket.tenant(), bucket.name());
        ZoneRpc.MetadataCommitRequest read =
                new ZoneRpc.MetadataCommitRequest(BucketRegistry.row(), List.of(), List.of(), List.of(cell));
        return zones.membership().isMaster() ? completedFuture(true) : forward(read, 1);
    }

    private CompletableFuture<Boolean> forward(ZoneRpc.MetadataCommitRequest change, int attempts) {
        return uncached.read(change.row(), change.wanted())
                .thenCompose(before -> zones.master()
                        .call(ZoneRpc.COMMIT, change)
                        .thenCompose(outcome -> {
                            RowCompareAndSet copy = new RowCompareAndSet(change.row());
                            for (ZoneRpc.MetadataCellValue value : outcome.values()) {
                                copy.replace(value.cell(), before.get(value.cell()), value.value());
                            }
                            ZoneRpc.MetadataCommitRequest readAgain = new ZoneRpc.MetadataCommitRequest(
                                    change.row(), List.of(), List.of(), change.wanted());
                            return markLostIndexes(List.of(copy))
                                    .thenCompose(x -> install(copy))
                                    .thenCompose(held -> held || attempts == 1
                                            ? completedFuture(true)
                                            : forward(readAgain, attempts - 1))
                                    .thenApply(x -> outcome.held());
                        }));
    }

    /**
     * Keeps the buckets that changes add from getting an empty index in place of a lost one. Only a zone that has lost
     * its metadata can have data of a bucket that it does not know, so this ends with its first complete sync.
     */
    private CompletableFuture<Void> markLostIndexes(List<RowCompareAndSet> changes) {
        List<Bucket> added = new ArrayList<>();
        for (RowCompareAndSet change : changes) {
            change.values().forEach((cell, value) -> {
                if (cell.section() == TableSection.BUCKET
                        && Optional.empty().equals(change.expected().get(cell))) {
                    value.ifPresent(
                            stored -> added.add(Bucket.CODEC.fromBytes(stored).withOnly()));
                }
            });
        }
        StoreRepair driver = zones.storage().store().repair().orElse(null);
        if (driver == null || added.isEmpty()) {
            return CompletableFuture.allOf();
        }
        return zones.store()
                .find(ZoneConfigStore.COPIED, String.class)
                .thenCompose(period -> period == null || period.isEmpty()
                        ? new MissingIndexSearch(zones.metadata().multisite(), zones.storage(), zones.ids(), driver)
                                .markLost(added)
                        : CompletableFuture.allOf());
    }

    private CompletableFuture<Boolean> install(RowCompareAndSet change) {
        return keepMasterKey(change)
                .thenCompose(x -> zones.buckets().prepare(change))
                .thenCompose(x -> root.commit(change));
    }

    /** Saves a master key that a change replaces or removes in the ring, because objects here may need it. */
    private CompletableFuture<KeySet> keepMasterKey(RowCompareAndSet change) {
        KeyRing ring = zones.metadata().keyRing();
        Optional<Bytes> old = change.expected().getOrDefault(KeyRing.MASTER_KEY, Optional.empty());
        return change.row().equals(KeyRing.MASTER_KEY_ROW)
                        && old.isPresent()
                        && !old.equals(change.values().get(KeyRing.MASTER_KEY))
                ? ring.importKeys(ring.ofMasterKey(old.get()))
                : completedFuture(KeySet.EMPTY);
    }

    /**
     * Commits, in the master zone, a metadata change that another zone has forwarded. Returns whether it was applied,
     * and the current values of the requested cells.
     */
    CompletableFuture<ZoneRpc.MetadataCommitResponse> commitForwarded(ZoneRpc.MetadataCommitRequest asked) {
        RowCompareAndSet change = new RowCompareAndSet(asked.row()).add(CHANGES, 1);
        asked.expected().forEach(value -> change.expect(value.cell(), value.value()));
        asked.values().forEach(value -> change.set(value.cell(), value.value()));
        return (asked.values().isEmpty() ? completedFuture(true) : install(change))
                .thenCompose(held -> uncached.read(asked.row(), asked.wanted())
                        .thenApply(cells -> new ZoneRpc.MetadataCommitResponse(
                                held,
                                asked.wanted().stream()
                                        .map(cell -> new ZoneRpc.MetadataCellValue(cell, cells.get(cell)))
                                        .toList())));
    }

    CompletableFuture<Long> generation() {
        return uncached.counters().thenApply(counters -> counters.getOrDefault(CHANGES, 0L));
    }

    /** Returns a page of this zone's metadata. Omits the entries if the caller's digest matches. */
    CompletableFuture<ZoneRpc.MetadataPageResponse> page(ZoneRpc.MetadataPageRequest range) {
        return page(range.from())
                .thenApply(page -> digest(page).equals(range.digest())
                        ? new ZoneRpc.MetadataPageResponse(true, List.of(), null)
                        : page);
    }

    private CompletableFuture<ZoneRpc.MetadataPageResponse> page(ScanPosition from) {
        return from.scan(uncached, PAGE)
                .thenApply(page -> page.limitedTo(BucketReplica.PAGE_BYTES))
                .thenApply(page -> new ZoneRpc.MetadataPageResponse(
                        false,
                        page.entries().stream()
                                .filter(e -> isShared(e.row(), new CellAddress(from.section(), e.column())))
                                .toList(),
                        from.after(page)));
    }

    private static Bytes digest(ZoneRpc.MetadataPageResponse page) {
        return ChecksumAlgorithm.SHA256.of(ZoneJson.write(page));
    }

    /**
     * Copies all metadata that differs from the master zone. Returns false if concurrent changes require another pass.
     */
    CompletableFuture<Boolean> copy() {
        long start = zones.nanoTime();
        String term = zones.membership().term();
        return zones.master().call(ZoneRpc.GENERATION, "").thenCompose(count -> {
            String generation = term + " " + count;
            if (generation.equals(copied) && start - trustedUntilNanos < 0) {
                return completedFuture(true);
            }
            // The copy is complete only with the keys, but their failure must not hold up a revocation.
            return AsyncLoop.map(SECTIONS, this::copySection).thenCombine(zones.exchangeKeys(), (sections, keys) -> {
                boolean complete = !sections.contains(false);
                copied = complete ? generation : "";
                trustedUntilNanos = start + Math.max(LONGEST_TRUST.toNanos(), 20 * (zones.nanoTime() - start));
                return complete;
            });
        });
    }

    /** The position of the next metadata page to sync, and whether all cells before it were copied. */
    private record Cursor(ScanPosition from, boolean complete) {}

    /**
     * Syncs one section of the metadata from the master zone. Returns false if concurrent changes require another pass.
     */
    private CompletableFuture<Boolean> copySection(ScanPosition start) {
        return AsyncLoop.iterate(new Cursor(start, true), this::copyPage);
    }

    private CompletableFuture<LoopStep<Cursor, Boolean>> copyPage(Cursor at) {
        ScanPosition from = at.from;
        return page(from).thenCompose(own -> {
            ZoneRpc.MetadataPageRequest range = new ZoneRpc.MetadataPageRequest(from, digest(own));
            return zones.master().call(ZoneRpc.METADATA, range).thenCompose(answer -> {
                ZoneRpc.MetadataPageResponse master = answer.same() ? own : answer;
                ScanPosition end = first(own.next(), master.next());
                List<RowCompareAndSet> changes = differences(from.section(), own, master, end);
                List<Boolean> held = new ArrayList<>();
                return markLostIndexes(changes)
                        .thenCompose(x -> AsyncLoop.each(
                                changes, PARALLEL, change -> install(change).thenAccept(held::add)))
                        .thenApply(x -> {
                            boolean complete = at.complete && !held.contains(false);
                            return end == null ? LoopStep.last(complete) : LoopStep.next(new Cursor(end, complete));
                        });
            });
        });
    }

    /** Returns the earlier of two scan positions. Null stands for the end of the section. */
    private static @Nullable ScanPosition first(@Nullable ScanPosition one, @Nullable ScanPosition other) {
        return one == null || other != null && one.isAfter(new Table.Entry(other.row(), other.column(), Bytes.EMPTY))
                ? other
                : one;
    }

    /**
     * Returns the changes that make the local metadata before {@code end} equal to the master zone's, one per differing
     * cell.
     */
    private static List<RowCompareAndSet> differences(
            TableSection section,
            ZoneRpc.MetadataPageResponse own,
            ZoneRpc.MetadataPageResponse master,
            @Nullable ScanPosition end) {
        Map<ScanPosition, Bytes> before = values(section, own, end);
        Map<ScanPosition, Bytes> after = values(section, master, end);
        return Stream.concat(after.keySet().stream(), before.keySet().stream())
                .distinct()
                .filter(at -> !Optional.ofNullable(before.get(at)).equals(Optional.ofNullable(after.get(at))))
                .map(at -> {
                    CellAddress cell = new CellAddress(section, at.column());
                    return new RowCompareAndSet(at.row()).replace(cell, before.get(at), after.get(at));
                })
                .toList();
    }

    private static Map<ScanPosition, Bytes> values(
            TableSection section, ZoneRpc.MetadataPageResponse page, @Nullable ScanPosition end) {
        Map<ScanPosition, Bytes> values = new LinkedHashMap<>();
        page.entries().stream()
                .filter(e -> end == null || end.isAfter(e))
                .forEach(e -> values.put(new ScanPosition(section, e.row(), e.column()), e.value()));
        return values;
    }
}
