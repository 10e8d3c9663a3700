package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.BlobReservations;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.SharedData;
import io.spirula.rgw.storage.SharedReference;
import io.spirula.rgw.store.BlobTable;
import io.spirula.rgw.store.TableBlobAttributes;
import io.spirula.rgw.store.TableSection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The {@link BlobTable} in a rebuilt database that has lost entries, before that database is used. */
record SalvagedBlobTable(MetadataDatabase db) {
    static final TableKeys KEYS = new TableKeys(BlobTable.NAME);

    /**
     * Removes the reservations. Garbage collection would take the data of lost objects for that of failed uploads,
     * although copies may share it.
     *
     * @return the ids that were reserved
     */
    BlobIdFilter removeReservations() {
        BlobIdFilter reserved = new BlobIdFilter(0);
        try (CommitBatch batch = new CommitBatch(db)) {
            db.scan(
                    KEYS.sectionStart(TableSection.RESERVATION),
                    KEYS.sectionEnd(TableSection.RESERVATION),
                    (key, value) -> {
                        var reservation = BlobReservations.Reservation.of(KEYS.decode(key, value));
                        IntStream.range(0, reservation.ids())
                                .mapToObj(reservation::id)
                                .forEach(reserved::add);
                        batch.remove(key);
                        batch.writeIfFull();
                        return true;
                    });
            batch.write();
        }
        return reserved;
    }

    /** Writes the references of all copies again, and releases the holds of the owners that are lost. */
    void restoreReferences(BlobReferences references) {
        BlobIdFilter owned = new BlobIdFilter(0);
        references.forEach(reference -> {
            if (reference.blob().share() == null) {
                owned.add(reference.blob().id());
            }
        });
        try (CommitBatch batch = new CommitBatch(db)) {
            batch.put(KEYS.table(), Bytes.EMPTY);
            references.forEach(reference -> {
                BlobRef.Share share = reference.blob().share();
                if (share == null || reference.blob().length() == 0) { // A fence holds nothing.
                    return;
                }
                Bytes key = KEYS.entry(Bytes.of(share.anchor()), TableBlobAttributes.CELL);
                Bytes stored = batch.find(key);
                Map<String, Bytes> attributes =
                        new TreeMap<>(stored == null ? Map.of() : TableBlobAttributes.CODEC.fromBytes(stored));
                String bucketId =
                        reference.table().name().substring(Bucket.tableOf("").length());
                SharedReference.restore(attributes, bucketId, reference.key(), reference.blob());
                if (!owned.mayHave(share.anchor())) {
                    attributes.put(SharedData.RELEASED, Backtrace.SET);
                }
                batch.put(key, TableBlobAttributes.CODEC.toBytes(attributes));
                batch.writeIfFull();
            });
            batch.write();
        }
    }
}
