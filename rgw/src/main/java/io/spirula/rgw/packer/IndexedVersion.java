package io.spirula.rgw.packer;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackNote;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cells of a bucket index that concern one small version, as they were at one moment. The version may not exist.
 *
 * @param order the version's sort key
 */
public record IndexedVersion(Bytes key, String order, Map<CellAddress, Bytes> cells) {
    /** A version to read, with further cells of its row. */
    record Query(Bytes key, String order, List<CellAddress> more) {}

    /** Reads the versions of entries of a pack, in their order. */
    public static CompletableFuture<List<IndexedVersion>> ofEntries(Table index, List<PackEntry> entries) {
        return read(
                index,
                entries.stream()
                        .map(entry -> new Query(
                                entry.key(),
                                ObjectVersion.CODEC
                                        .fromBytes(entry.record().version())
                                        .order(),
                                Stream.concat(Stream.of(entry.slot()), Stream.ofNullable(entry.origin()))
                                        .map(IndexedVersion::doubtAbout)
                                        .toList()))
                        .toList());
    }

    static CompletableFuture<List<IndexedVersion>> read(Table index, List<Query> queries) {
        Map<Bytes, Set<CellAddress>> rows = new LinkedHashMap<>();
        for (Query query : queries) {
            Set<CellAddress> cells = rows.computeIfAbsent(query.key, unused -> new LinkedHashSet<>());
            cells.addAll(List.of(
                    BucketIndexEntry.CELL, BucketIndexEntry.older(query.order), PackNote.Unpacked.cell(query.order)));
            cells.addAll(query.more);
        }
        return index.readRows(rows)
                .thenApply(found -> queries.stream()
                        .map(query -> new IndexedVersion(query.key, query.order, requireNonNull(found.get(query.key))))
                        .toList());
    }

    private static CellAddress doubtAbout(PackSlot slot) {
        return new CellAddress(TableSection.DOUBTFUL, Bytes.of(slot.address().id()));
    }

    /** Returns whether a rebuild has listed a slot as doubtful. */
    public boolean isDoubtful(PackSlot slot) {
        return cells.containsKey(doubtAbout(slot));
    }

    /** Returns the version, or null if the index lacks it. */
    public @Nullable ObjectVersion version() {
        Bytes stored = cells.get(cell());
        ObjectVersion version = stored == null ? null : ObjectVersion.CODEC.fromBytes(stored);
        return version != null && version.order().equals(order) && version.isSmall() ? version : null;
    }

    /** Returns whether the version exists and has its body in a slot. */
    public boolean isIn(PackSlot slot) {
        ObjectVersion version = version();
        return version != null && slot.isSameAs(version.content().slot());
    }

    /** Returns whether the version exists and has its body in the index, with a note of this token. */
    boolean isUnpacked(long token) {
        ObjectVersion version = version();
        return version != null && version.content().slot() == null && token() == token;
    }

    long token() {
        return PackNote.Unpacked.tokenIn(cells.get(PackNote.Unpacked.cell(order)));
    }

    boolean isCurrent() {
        return !cells.containsKey(BucketIndexEntry.older(order));
    }

    private CellAddress cell() {
        return isCurrent() ? BucketIndexEntry.CELL : BucketIndexEntry.older(order);
    }

    /** Returns the record of the version for a pack's directory, given the delete markers that follow it. */
    Backtrace.VersionRecord toRecord(List<Bytes> markers) {
        return new Backtrace.VersionRecord(
                ObjectVersion.CODEC.toBytes(requireNonNull(version()).unpacked()), isCurrent(), markers);
    }

    /** Returns the change that points the version to a slot, unless it has changed since it was read. */
    public RowCompareAndSet moveTo(PackSlot slot) {
        ObjectVersion version = requireNonNull(version());
        CellAddress cell = cell();
        Bytes stored = requireNonNull(cells.get(cell));
        Decoder afterVersion = new Decoder(stored);
        afterVersion.structBytes();
        Bytes moved = Bytes.concat(List.of(ObjectVersion.CODEC.toBytes(version.packed(slot)), afterVersion.rest()));
        RowCompareAndSet change =
                new RowCompareAndSet(key).replace(cell, stored, moved).evenIfSealed();
        if (version.content().slot() == null) {
            CellAddress note = PackNote.Unpacked.cell(order);
            change.remove(note, cells.get(note)).removeOfSize(BucketIndexEntry.body(version.id()), slot.length());
        }
        return change;
    }
}
