package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.ObjectVersion.DataLayout;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists the blobs to which the entries of a database refer. The database must not change meanwhile.
 *
 * @param checkCancelled runs for each entry, and throws to end the listing
 */
record BlobReferences(MetadataDatabase db, Runnable checkCancelled) {
    /**
     * An entry's reference to a blob.
     *
     * @param key the object's key
     * @param neededPieces the number of the piece after the last one that the gateway may still read; 0 for garbage
     * @param mayBeRemoved whether garbage collection may have removed even these, because their bucket is deleted
     */
    record Reference(TableKeys table, Bytes key, BlobRef blob, long neededPieces, boolean mayBeRemoved) {}

    void forEach(Consumer<Reference> visitor) {
        List<Bytes> next = new ArrayList<>(List.of(Bytes.wrap(new byte[] {1}))); // Lower keys belong to no table.
        while (!next.isEmpty()) {
            db.scan(next.removeFirst(), Bytes.wrap(new byte[] {-1}), (key, value) -> {
                TableKeys table = TableKeys.of(key);
                next.add(table.end());
                visit(table, key.equals(table.table()) && value.equals(FileTable.SEALED), visitor);
                return false;
            });
        }
    }

    private void visit(TableKeys table, boolean isSealed, Consumer<Reference> visitor) {
        for (TableSection section : List.of(TableSection.CURRENT, TableSection.VERSION)) {
            each(table, section, entry -> {
                for (BlobRef blob : blobs(table, entry.row(), ObjectVersion.CODEC.fromBytes(entry.value()))) {
                    visitor.accept(new Reference(table, entry.row(), blob, blob.pieces(), false));
                }
            });
        }
        each(table, TableSection.PART, entry -> {
            for (BlobRef blob : UploadedPart.CODEC.fromBytes(entry.value()).blobs()) {
                visitor.accept(new Reference(table, entry.row(), blob, blob.pieces(), isSealed));
            }
        });
        for (TableSection section : List.of(TableSection.GARBAGE, TableSection.DOUBTFUL)) {
            each(table, section, entry -> {
                GarbageEntry garbage = GarbageEntry.CODEC.fromBytes(entry.value());
                // A transfer from another zone goes on after the pieces that it has received.
                long left = section == TableSection.DOUBTFUL ? Long.MAX_VALUE : Math.max(0, garbage.received());
                for (BlobRef blob : garbage.blobs()) {
                    long needed = Math.min(left, blob.pieces());
                    left -= needed;
                    visitor.accept(new Reference(table, entry.row(), blob, needed, isSealed));
                }
            });
        }
    }

    private List<BlobRef> blobs(TableKeys table, Bytes row, ObjectVersion version) {
        BlobRef blob = version.content().blob();
        if (blob != null) {
            return List.of(blob);
        }
        Bytes parts = version.content().place() == DataLayout.PARTS
                ? db.find(table.entry(row, BucketIndexEntry.body(version.id())))
                : null;
        return parts == null ? List.of() : UploadedPart.blobsOf(UploadedPart.all(parts));
    }

    private void each(TableKeys table, TableSection section, Consumer<Table.Entry> visitor) {
        db.scan(table.sectionStart(section), table.sectionEnd(section), (key, value) -> {
            checkCancelled.run();
            visitor.accept(table.decode(key, value));
            return true;
        });
    }
}
