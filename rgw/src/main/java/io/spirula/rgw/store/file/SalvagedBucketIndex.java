package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.repair.KeyValueSalvager.LostKeyRange;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.ObjectVersion.DataLayout;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A bucket index in a rebuilt database, before that database is used. If the index has lost entries, {@link #repair}
 * reports them and makes the remaining ones consistent.
 */
final class SalvagedBucketIndex {
    private static final Map<TableSection, String> CONTENTS = Map.of(
            TableSection.CURRENT, "objects",
            TableSection.VERSION, "noncurrent versions",
            TableSection.UPLOAD, "unfinished multipart uploads",
            TableSection.PART, "parts of unfinished multipart uploads",
            TableSection.GARBAGE, "garbage collection entries",
            TableSection.REMOVED, "records of deletions for other zones",
            TableSection.PENDING, "sync log entries",
            TableSection.COPY, "records of copies at the replication target",
            TableSection.LOG, "undelivered events and log records");

    private static final StorageUsage PLACEHOLDER = new StorageUsage(0, 0, 0, 0, 1);

    private final MetadataDatabase db;
    private final Bucket bucket;
    private final TableKeys keys;
    private final List<LostKeyRange> gaps;
    private final DamageLog log;
    private final Instant now;
    private final StorageUsage.Sum usage = new StorageUsage.Sum();

    SalvagedBucketIndex(MetadataDatabase db, Bucket bucket, List<LostKeyRange> allGaps, DamageLog log, Instant now) {
        this.db = db;
        this.bucket = bucket;
        this.log = log;
        this.now = now;
        keys = new TableKeys(bucket.table());
        gaps = allGaps.stream().filter(keys::overlaps).toList();
    }

    /**
     * Repairs the index.
     *
     * @throws UncheckedIOException if the losses cannot be reported
     */
    void repair() {
        if (gaps.isEmpty()) {
            return;
        }
        gaps.forEach(this::reportGap);
        try (CommitBatch batch = new CommitBatch(db)) {
            if (batch.find(keys.table()) == null) {
                batch.put(keys.table(), Bytes.EMPTY);
            }
            each(TableSection.VERSION, entry -> keepVersionsReachable(entry, batch));
            each(TableSection.CURRENT, entry -> restoreKeptId(entry, batch));
            each(TableSection.VERSION, entry -> restoreKeptId(entry, batch));
            batch.write();
            each(TableSection.BODY, this::reportIfOrphaned);
            each(TableSection.CURRENT, this::checkVersion);
            each(TableSection.VERSION, this::checkVersion);
            each(TableSection.UPLOAD, unused -> usage.add(PLACEHOLDER));
            each(TableSection.PART, entry -> {
                long size = UploadedPart.CODEC.fromBytes(entry.value()).size();
                usage.add(new StorageUsage(0, 0, 0, StorageUsage.ofObject(size).rounded(), 0));
            });
            usage.total().toCounters().forEach((name, sum) -> batch.put(keys.counter(name), FileTable.encode(sum)));
            batch.write();
        }
    }

    private void reportGap(LostKeyRange gap) {
        for (TableSection section : TableSection.values()) {
            if (CONTENTS.containsKey(section) && keys.overlaps(gap, section)) {
                report(CONTENTS.get(section) + " may be lost from " + bound(gap.first(), section, "the first key")
                        + " to " + bound(gap.last(), section, "the last key"));
            }
        }
    }

    /** Names the object at one end of a lost range, or returns {@code outside} if that end is in another section. */
    private String bound(byte[] end, TableSection section, String outside) {
        Bytes key = Bytes.wrap(end);
        // An end may be a probe of the salvager, and not a whole key. The zeros terminate its row.
        return key.startsWith(keys.sectionStart(section))
                ? quoted(keys.decode(Bytes.concat(List.of(key, Bytes.zeros(3))), Bytes.EMPTY))
                : outside;
    }

    /**
     * Puts a delete marker in place of a lost current version. The older versions stay readable by their ids, and none
     * of them becomes current.
     */
    private void keepVersionsReachable(Table.Entry older, CommitBatch batch) {
        ObjectVersion version = ObjectVersion.CODEC.fromBytes(older.value());
        Bytes key = keys.entry(older.row(), BucketIndexEntry.CELL);
        BucketIndexEntry entry = BucketIndexEntry.of(batch.find(key));
        String olderNull = version.isNull() ? version.order() : "";
        if (entry == null) {
            report("the current version of " + quoted(older) + " is lost; a delete marker takes its place");
            batch.put(key, new BucketIndexEntry(version.succeedingDeleteMarker(now), olderNull).toBytes());
        } else if (version.isNull() && entry.olderNull().isEmpty()) {
            batch.put(key, new BucketIndexEntry(entry.current(), olderNull).toBytes());
        }
        batch.writeIfFull();
    }

    private void restoreKeptId(Table.Entry entry, CommitBatch batch) {
        ObjectVersion version = ObjectVersion.CODEC.fromBytes(entry.value());
        if (!version.keptId().isEmpty()) {
            batch.put(keys.entry(entry.row(), BucketIndexEntry.orderOf(version.id())), Bytes.of(version.order()));
            batch.writeIfFull();
        }
    }

    private void reportIfOrphaned(Table.Entry body) {
        if (find(body.row(), BucketIndexEntry.CELL) == null) {
            report("the object " + quoted(body) + " is lost");
        }
    }

    /** Counts a version, and reports it if its inline data or its list of parts is lost. */
    private void checkVersion(Table.Entry entry) {
        ObjectVersion version = ObjectVersion.CODEC.fromBytes(entry.value());
        usage.add(version.deleteMarker() ? PLACEHOLDER : StorageUsage.ofObject(version.size()));
        DataLayout layout = version.content().place();
        if ((layout == DataLayout.INLINE || layout == DataLayout.PARTS)
                && find(entry.row(), BucketIndexEntry.body(version.id())) == null) {
            report("the data of " + quoted(entry) + " (version " + version.id() + ") is lost");
        }
    }

    private @Nullable Bytes find(Bytes row, CellAddress cell) {
        return db.find(keys.entry(row, cell));
    }

    private void each(TableSection section, Consumer<Table.Entry> visitor) {
        db.scan(keys.sectionStart(section), keys.sectionEnd(section), (key, value) -> {
            visitor.accept(keys.decode(key, value));
            return true;
        });
    }

    private static String quoted(Table.Entry entry) {
        return "'" + entry.row().utf8() + "'";
    }

    private void report(String loss) {
        try {
            log.append("bucket " + bucket.qualifiedName() + ": " + loss);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
