package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobStore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A copy's hold on the blobs of another version, which their anchor stores as an attribute.
 *
 * @param pieces the ends of the ranges of pieces that the copy needs, by their starts; see {@link BlobRef.Share}
 * @param copy the encoded {@link RecordedVersion} that was about to be committed; empty for a part or a move
 * @param ranges the data of a part or a move, on all its anchors
 * @param isKept whether a repair has used it, so that only a release may remove it
 */
public record SharedReference(
        String name,
        String bucketId,
        Bytes key,
        Instant time,
        NavigableMap<Long, Long> pieces,
        Bytes copy,
        List<BlobRef> ranges,
        boolean isKept) {
    private static final String PREFIX = "rgw.ref.";

    /** Returns the references among the attributes of a blob. */
    public static List<SharedReference> in(Map<String, Bytes> attributes) {
        return attributes.entrySet().stream()
                .filter(attribute -> attribute.getKey().startsWith(PREFIX))
                .map(attribute -> decode(attribute.getKey().substring(PREFIX.length()), attribute.getValue()))
                .toList();
    }

    /** Returns the reference with a name among the attributes of a blob. */
    public static Optional<SharedReference> find(Map<String, Bytes> attributes, String name) {
        return Optional.ofNullable(attributes.get(attribute(name))).map(stored -> decode(name, stored));
    }

    private static SharedReference decode(String name, Bytes stored) {
        return new Decoder(stored)
                .struct(
                        1,
                        (in, version) -> new SharedReference(
                                name,
                                in.string(),
                                in.bytes(),
                                in.time(),
                                new TreeMap<>(in.map(Decoder::u64, Decoder::u64)),
                                in.bytes(),
                                in.list(BlobRef.CODEC::decode),
                                in.bool()));
    }

    /** Adds a copy's hold on one range to the attributes of the range's anchor, which may have lost it. */
    public static void restore(Map<String, Bytes> attributes, String bucketId, Bytes key, BlobRef range) {
        String attribute = attribute(range.hold());
        NavigableMap<Long, Long> pieces = piecesOf(List.of(range));
        find(attributes, range.hold())
                .ifPresent(old -> old.pieces.forEach((start, end) -> pieces.merge(start, end, Math::max)));
        attributes.putIfAbsent(SharedData.SHARED, SharedData.listOf(List.of()));
        attributes.put(
                attribute,
                new SharedReference(
                                range.hold(),
                                bucketId,
                                key,
                                Instant.EPOCH,
                                joined(pieces),
                                Bytes.EMPTY,
                                List.of(),
                                false)
                        .toBytes());
    }

    static String attribute(String name) {
        return PREFIX + name;
    }

    /** Returns the joined ranges of pieces that some shared blobs of one anchor need. */
    static NavigableMap<Long, Long> piecesOf(List<BlobRef> blobs) {
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        blobs.forEach(blob -> {
            long base = requireNonNull(blob.share()).firstPiece();
            ranges.merge(base + blob.firstPiece(), base + blob.pieces(), Math::max);
        });
        return joined(ranges);
    }

    static NavigableMap<Long, Long> joined(NavigableMap<Long, Long> ranges) {
        NavigableMap<Long, Long> joined = new TreeMap<>();
        ranges.forEach((start, end) -> {
            Map.Entry<Long, Long> last = joined.lastEntry();
            joined.merge(last != null && last.getValue() >= start ? last.getKey() : start, end, Math::max);
        });
        return joined;
    }

    /** Returns whether joined ranges have a piece from {@code first} on and before {@code end}. */
    static boolean hasAny(NavigableMap<Long, Long> ranges, long first, long end) {
        Map.Entry<Long, Long> last = ranges.lowerEntry(end);
        return last != null && last.getValue() > first;
    }

    /** Returns whether this reference needs all pieces in some ranges. */
    boolean hasAll(NavigableMap<Long, Long> ranges) {
        return ranges.entrySet().stream().allMatch(range -> {
            Map.Entry<Long, Long> own = pieces.floorEntry(range.getKey());
            return own != null && own.getValue() >= range.getValue();
        });
    }

    Bytes toBytes() {
        return new Encoder()
                .struct(
                        1,
                        1,
                        out -> out.string(bucketId)
                                .bytes(key)
                                .time(time)
                                .map(pieces, (start, o) -> o.u64(start), (end, o) -> o.u64(end))
                                .bytes(copy)
                                .list(ranges, BlobRef.CODEC::encode)
                                .bool(isKept))
                .toBytes();
    }

    /** Returns a range without data that stands for this reference in a fence. */
    public BlobRef on(BlobAddress anchor) {
        return new BlobRef(
                anchor.place(), anchor.id(), 0, BlobStore.PIECE_BYTES, 0, new BlobRef.Share(anchor.id(), name, 0, 0));
    }

    public Optional<RecordedVersion> recorded() {
        return copy.isEmpty() ? Optional.empty() : Optional.of(RecordedVersion.CODEC.fromBytes(copy));
    }

    /** Returns the change with which a rebuild keeps the failed copy from withdrawing this reference. */
    public AttributeChange keeping() {
        Bytes kept = new SharedReference(name, bucketId, key, time, pieces, copy, ranges, true).toBytes();
        return new AttributeChange(Map.of(attribute(name), toBytes()), Map.of(attribute(name), kept), List.of());
    }

    /** Returns the change that removes this reference, unless a repair has kept it since. */
    AttributeChange withdrawal() {
        return new AttributeChange(Map.of(attribute(name), toBytes()), Map.of(), List.of(attribute(name)));
    }
}
