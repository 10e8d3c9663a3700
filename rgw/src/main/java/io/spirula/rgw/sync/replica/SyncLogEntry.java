package io.spirula.rgw.sync.replica;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * An entry of a bucket's multisite sync log, also called a mark. It records that an object version has changed and that
 * one peer zone has not acknowledged the change yet. The entry holds no data: the version's current state is read when
 * the change is sent.
 *
 * @param zone the id of the zone that lacks the change
 * @param id the version's id
 * @param nonce makes the mark unique, so that its removal cannot lose a later change
 * @param order the sort key of the version that has changed
 * @param size the number of bytes that the zone probably needs
 */
public record SyncLogEntry(
        Bytes key, String zone, String id, String nonce, Instant since, ChangeKind change, String order, long size) {
    /** The kinds of changes. Their names are part of the stored format. */
    public enum ChangeKind {
        WRITTEN,
        EDITED,
        REMOVED
    }

    static SyncLogEntry of(ReplicatedVersionState item, boolean isEdit, String zone, IdGenerator ids) {
        ObjectVersion version = item.version();
        return new SyncLogEntry(
                item.key(),
                zone,
                item.id(),
                ids.unique().substring(16),
                ids.clock().now(),
                version == null ? ChangeKind.REMOVED : isEdit ? ChangeKind.EDITED : ChangeKind.WRITTEN,
                item.order(),
                version == null || isEdit ? 0 : version.size());
    }

    static SyncLogEntry of(Table.Entry entry) {
        String[] name = entry.column().utf8().split("/", 3);
        Bytes key = entry.row().compact();
        return new Decoder(entry.value()).struct(1, (in, v) -> {
            Instant since = in.time();
            ChangeKind change = ChangeKind.valueOf(in.string());
            return new SyncLogEntry(key, name[0], name[1], name[2], since, change, in.string(), in.u64());
        });
    }

    /** Returns the column prefix of the sync log entries for one version and target zone. */
    static Bytes prefix(String zone, String id) {
        return Bytes.of(zone + "/" + id + "/");
    }

    CellAddress cell() {
        return new CellAddress(TableSection.PENDING, Bytes.of(zone + "/" + id + "/" + nonce));
    }

    void addTo(RowCompareAndSet row) {
        Consumer<Encoder> fields =
                out -> out.time(since).string(change.name()).string(order).u64(size);
        row.put(cell(), new Encoder().struct(1, 1, fields).toBytes());
    }
}
