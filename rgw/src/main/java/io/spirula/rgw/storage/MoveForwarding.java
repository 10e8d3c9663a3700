package io.spirula.rgw.storage;

import io.spirula.common.encoding.Codec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The attribute of a shared anchor that says where one of its holders has moved the data. The others share it there.
 *
 * @param from the holder's blobs before its move
 * @param to its blobs afterwards
 */
record MoveForwarding(List<BlobRef> from, List<BlobRef> to) {
    static final String ATTRIBUTE = "rgw.moved";

    static final Codec<MoveForwarding> CODEC = Codec.struct(
            1,
            1,
            (moved, out) -> out.list(moved.from, BlobRef.CODEC::encode).list(moved.to, BlobRef.CODEC::encode),
            (in, version) -> new MoveForwarding(in.list(BlobRef.CODEC::decode), in.list(BlobRef.CODEC::decode)));

    /** A range of the moved data, and its position there. */
    private record Placed(BlobRef range, long position) {}

    /** Returns the new ranges of some data, for a {@link SharedCopy}, or none unless all of it has moved. */
    List<BlobRef> follow(List<BlobRef> data) {
        Map<String, NavigableMap<Long, Placed>> moved = new HashMap<>();
        long position = 0;
        for (BlobRef range : from) {
            moved.computeIfAbsent(range.id(), id -> new TreeMap<>()).put(range.offset(), new Placed(range, position));
            position += range.length();
        }
        List<long[]> spans = new ArrayList<>();
        for (BlobRef range : data) {
            for (long at = range.offset(), end = at + range.length(); at < end; ) {
                Map.Entry<Long, Placed> found = moved.getOrDefault(range.id(), Collections.emptyNavigableMap())
                        .floorEntry(at);
                long length = found == null
                        ? 0
                        : Math.min(end, found.getKey() + found.getValue().range.length()) - at;
                if (found == null || length <= 0) {
                    return List.of();
                }
                long start = found.getValue().position + at - found.getKey();
                if (spans.isEmpty() || spans.getLast()[1] != start) {
                    spans.add(new long[] {start, start});
                }
                spans.getLast()[1] += length;
                at += length;
            }
        }
        List<BlobRef> shared = SharedData.withShares(to);
        return spans.stream()
                .flatMap(span -> BlobRef.slice(shared, span[0], span[1] - span[0]).stream())
                .toList();
    }
}
