package io.spirula.rgw.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.iam.IamEntityRegistry;
import io.spirula.rgw.iam.SessionEpochs;
import io.spirula.rgw.keyring.EncryptedRecord;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.keyring.KeySetStore;
import io.spirula.rgw.repair.MissingIndexSearch;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.rgw.zone.ZoneJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A backup of the gateway's metadata without objects: users and their keys, buckets, settings such as roles, the key
 * ring, and the realm. The records are as encrypted as in the store.
 */
public record GatewayMetadataBackup(List<Entry> entries) {
    public static final Codec<GatewayMetadataBackup> CODEC = Codec.of(
            (backup, out) -> out.struct(1, 1, body -> body.list(backup.entries, Entry::encode)),
            in -> in.struct(1, (body, version) -> new GatewayMetadataBackup(body.list(Entry::decode))));

    private static final List<TableSection> SECTIONS =
            List.of(TableSection.USER, TableSection.SETTING, TableSection.BUCKET);
    private static final Bytes SETTINGS = Bytes.of("setting.");
    private static final int PAGE = 1000;
    private static final int PARALLEL = 16;

    /** One backed-up key-value entry from the table that holds the gateway's users, buckets and settings. */
    public record Entry(CellAddress cell, Bytes row, Bytes value) {
        private void encode(Encoder out) {
            out.string(cell.section().name()).bytes(cell.column()).bytes(row).bytes(value);
        }

        private static Entry decode(Decoder in) {
            return new Entry(new CellAddress(section(in.string()), in.bytes()), in.bytes(), in.bytes());
        }
    }

    private static TableSection section(String name) {
        return SECTIONS.stream()
                .filter(section -> section.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new MalformedInput("has records of another release: restore it with that one"));
    }

    /** Creates a backup from the table {@link GatewayMetadata#ROOT}. The table may change concurrently. */
    public static CompletableFuture<GatewayMetadataBackup> take(Table root) {
        List<Entry> entries = new ArrayList<>();
        Function<TableSection, CompletableFuture<Void>> read =
                section -> ScanPosition.start(section).eachPage(root, PAGE, page -> {
                    page.forEach(e -> entries.add(new Entry(new CellAddress(section, e.column()), e.row(), e.value())));
                    return CompletableFuture.allOf();
                });
        return AsyncLoop.each(SECTIONS, read).thenApply(x -> new GatewayMetadataBackup(entries));
    }

    /** Returns this backup with its records in plain text. Fails if a ring's wrapping key does not open it. */
    public CompletableFuture<GatewayMetadataBackup> decrypted(KeyRing ring) {
        return keys(ring)
                .thenApply(keys -> new GatewayMetadataBackup(entries.stream()
                        .map(e -> new Entry(e.cell, e.row, new EncryptedRecord(e.row, e.cell).decrypt(e.value, keys)))
                        .toList()));
    }

    /** Returns the keys of this backup's ring, and its master key if it has one. */
    public CompletableFuture<KeySet> keys(KeyRing ring) {
        KeySet master = masterKey().map(ring::ofMasterKey).orElse(KeySet.EMPTY);
        return in(KeySetStore.ROW).stream()
                .findFirst()
                .map(entry -> ring.store().ofBackup(entry.value).thenApply(keys -> keys.with(master.keys())))
                .orElse(completedFuture(master));
    }

    private Optional<Bytes> masterKey() {
        return in(KeyRing.MASTER_KEY_ROW).stream()
                .filter(entry -> entry.cell.equals(KeyRing.MASTER_KEY))
                .map(Entry::value)
                .findFirst();
    }

    /** Returns the user with an id from a {@linkplain #decrypted decrypted} backup, or null if there is none. */
    public @Nullable User user(String id) {
        CellAddress cell = new CellAddress(TableSection.USER, Bytes.of(id));
        return entries.stream()
                .filter(e -> e.cell.equals(cell))
                .findFirst()
                .map(e -> User.CODEC.fromBytes(e.value))
                .orElse(null);
    }

    /**
     * Restores the users, buckets and settings that this zone lacks, and returns the restored entries.
     *
     * <p>Existing records are never replaced. An older bucket record could turn off versioning or Object Lock, or take
     * over the name of a newer bucket that has objects. The realm is restored last, so that other zones do not sync
     * from a master that has only some of its buckets.
     *
     * <p>The lists of buckets that await garbage collection are not restored. They include buckets that were being
     * created during the backup, and garbage collection would remove the indexes of those buckets.
     */
    public CompletableFuture<GatewayMetadataBackup> restore(
            GatewayMetadata metadata, ObjectStorage storage, IdGenerator idGenerator) {
        return decrypted(metadata.keyRing())
                .thenCompose(
                        plain -> plain.restoreRecords(metadata, storage, idGenerator, new SessionEpochs(idGenerator)));
    }

    private CompletableFuture<GatewayMetadataBackup> restoreRecords(
            GatewayMetadata metadata, ObjectStorage storage, IdGenerator idGenerator, SessionEpochs epochs) {
        List<Entry> restored = new ArrayList<>();
        return take(storage.store().table(GatewayMetadata.ROOT))
                .thenCompose(present -> restoreKeys(metadata, present).thenCompose(x -> {
                    Set<String> ids = present.in(TableSection.BUCKET).stream()
                            .map(entry -> Bucket.CODEC.fromBytes(entry.value).id())
                            .collect(Collectors.toSet());
                    return markLostIndexes(metadata.multisite(), storage, idGenerator, present, ids)
                            .thenCompose(y -> AsyncLoop.each(
                                    entries,
                                    PARALLEL,
                                    entry -> restore(metadata, entry, ids, epochs)
                                            .thenApply(held -> held && restored.add(entry))));
                }))
                .thenCompose(x -> restoreRealm(metadata))
                .thenApply(x -> new GatewayMetadataBackup(restored));
    }

    /** Keeps the buckets that will be restored from getting an empty index in place of a lost one. */
    private CompletableFuture<Void> markLostIndexes(
            MultisiteLink multisite,
            ObjectStorage storage,
            IdGenerator idGenerator,
            GatewayMetadataBackup present,
            Set<String> ids) {
        Set<CellAddress> taken =
                present.in(TableSection.BUCKET).stream().map(Entry::cell).collect(Collectors.toSet());
        List<Bucket> buckets = in(TableSection.BUCKET).stream()
                .filter(entry -> !taken.contains(entry.cell))
                .map(entry -> Bucket.CODEC.fromBytes(entry.value).withOnly())
                .filter(bucket -> !ids.contains(bucket.id()))
                .toList();
        return storage.store()
                .repair()
                .map(driver -> new MissingIndexSearch(multisite, storage, idGenerator, driver).markLost(buckets))
                .orElseGet(CompletableFuture::allOf);
    }

    /**
     * Returns whether this backup has a multisite zone's identity, and this cluster has none of that zone's bucket
     * indexes. Restoring such a backup is unsafe: the peer zones would take this cluster for that zone, and assume that
     * it already holds the zone's objects.
     */
    public CompletableFuture<Boolean> isOfAnotherZone(BucketRegistry bucketRegistry) {
        CellAddress self = ZoneConfigStore.cell(ZoneConfigStore.SELF);
        List<Entry> buckets = in(TableSection.BUCKET);
        if (buckets.isEmpty() || in(ZoneConfigStore.ROW).stream().noneMatch(entry -> entry.cell.equals(self))) {
            return completedFuture(false);
        }
        return AsyncLoop.all(
                buckets,
                bucket -> hasIndex(bucketRegistry, Bucket.CODEC.fromBytes(bucket.value))
                        .thenApply(has -> !has));
    }

    private static CompletableFuture<Boolean> hasIndex(BucketRegistry bucketRegistry, Bucket bucket) {
        return bucketRegistry
                .usage(bucket)
                .thenApply(usage -> true)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, true))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, false));
    }

    /**
     * Adds the backup's keys to the ring. A master key returns to its own record only if other zones of the backup's
     * realm may still use it. Fails if objects may then need another master key.
     */
    private CompletableFuture<?> restoreKeys(GatewayMetadata metadata, GatewayMetadataBackup present) {
        KeyRing ring = metadata.keyRing();

        boolean hasBuckets = !present.in(TableSection.BUCKET).isEmpty();
        boolean needsRecord = masterKey().isPresent()
                && !masterKey().equals(present.masterKey())
                && hasRealm()
                && !present.hasRealm();
        if (needsRecord && hasBuckets && present.masterKey().isPresent()) {
            throw AdminError.INVALID.exception(
                    "the gateway has another key for SSE-S3 than the backup, and only one can stay:"
                            + " save the objects of its present buckets, and remove these buckets first");
        }
        CompletableFuture<?> recorded = !needsRecord
                ? CompletableFuture.allOf()
                : (hasBuckets ? CompletableFuture.allOf() : ring.reset())
                        .thenCompose(x -> metadata.root()
                                .commit(new RowCompareAndSet(KeyRing.MASTER_KEY_ROW)
                                        .replace(
                                                KeyRing.MASTER_KEY,
                                                null,
                                                masterKey().orElseThrow())));
        return recorded.thenCompose(x -> keys(ring)).thenCompose(ring::importKeys);
    }

    private boolean hasRealm() {
        return in(ZoneConfigStore.ROW).stream()
                .anyMatch(entry -> entry.cell.equals(ZoneConfigStore.cell(ZoneConfigStore.PERIOD)));
    }

    /**
     * Restores one entry unless it exists, and returns whether it was stored.
     *
     * @param ids the IDs of the zone's buckets, which may have been renamed since the backup
     * @param epochs keeps the sessions of restored users and roles from returning
     */
    private static CompletableFuture<Boolean> restore(
            GatewayMetadata metadata, Entry entry, Set<String> ids, SessionEpochs epochs) {
        if (entry.cell.section() == TableSection.USER) {
            return metadata.users().replace(null, epochs.renewed(User.CODEC.fromBytes(entry.value)));
        }
        if (entry.cell.section() == TableSection.BUCKET) {
            Bucket bucket = Bucket.CODEC.fromBytes(entry.value);
            return ids.contains(bucket.id())
                    ? completedFuture(false)
                    : metadata.buckets().restore(bucket);
        }
        if (!entry.row.startsWith(SETTINGS) || entry.row.equals(KeyRing.MASTER_KEY_ROW)) {
            return completedFuture(false);
        }
        IamEntityRegistry<?> entities =
                IamEntityRegistry.ofKind(metadata.settings(), entry.row.utf8().substring(SETTINGS.size()));
        if (entities != null) {
            return entities.restore(entry.cell.column().utf8(), entry.value.utf8(), epochs);
        }
        return metadata.root().commit(new RowCompareAndSet(entry.row).replace(entry.cell, null, entry.value));
    }

    /**
     * Restores the multisite period and this zone's identity atomically. Returns false, and changes nothing, if the
     * zone already has a realm or the backup has none.
     */
    private CompletableFuture<Boolean> restoreRealm(GatewayMetadata metadata) {
        RowCompareAndSet change =
                new RowCompareAndSet(ZoneConfigStore.ROW).expect(ZoneConfigStore.cell(ZoneConfigStore.PERIOD), null);
        in(ZoneConfigStore.ROW).forEach(entry -> change.put(entry.cell, entry.value));
        CellAddress copied = ZoneConfigStore.cell(ZoneConfigStore.COPIED);
        if (change.values().containsKey(copied)) {
            // The zone is behind the master of any period now, so its promotion needs the operator's consent.
            change.put(copied, ZoneJson.write(""));
        }
        in(ZoneConfigStore.ROW).stream()
                .filter(entry -> entry.cell.equals(ZoneConfigStore.cell(ZoneConfigStore.PERIOD)))
                .map(entry -> ZoneJson.read(entry.value, Period.class).id())
                .forEach(period -> change.put(ZoneConfigStore.cell(ZoneConfigStore.RESTORED), ZoneJson.write(period)));
        return change.putsValues() ? metadata.root().commit(change) : completedFuture(false);
    }

    private List<Entry> in(TableSection section) {
        return entries.stream().filter(entry -> entry.cell.section() == section).toList();
    }

    private List<Entry> in(Bytes row) {
        return entries.stream().filter(entry -> entry.row.equals(row)).toList();
    }

    @Override
    public String toString() {
        return in(TableSection.USER).size() + " users and "
                + in(TableSection.BUCKET).size() + " buckets of the S3 gateway";
    }
}
