package io.spirula.common.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An object's clones, with each one's snapshots, its size, and the ranges that it shares with the next newer one. Ceph:
 * SnapSet.
 *
 * @param sequence the id of the newest snapshot that any write to the object was aware of
 * @param snaps the snapshots, newest first
 * @param clones the clones, oldest first; each is named by its newest snapshot
 */
public record SnapSet(
        long sequence,
        List<Long> snaps,
        List<Long> clones,
        Map<Long, IntervalSet> cloneOverlap,
        Map<Long, Long> cloneSize,
        Map<Long, List<Long>> cloneSnaps) {
    /** The name of the attribute that contains the encoded snap set. Ceph: SS_ATTR. */
    public static final Bytes ATTRIBUTE = Bytes.of("snapset");

    /** The result of {@link #find} if the object did not exist in the snapshot. No snapshot has this id. */
    public static final long NOTHING = 0;

    public static final SnapSet EMPTY = new SnapSet(0, List.of(), List.of(), Map.of(), Map.of(), Map.of());
    public static final Codec<SnapSet> CODEC = Codec.struct(3, 2, SnapSet::encode, SnapSet::decode);

    public SnapSet {
        snaps = List.copyOf(snaps);
        clones = List.copyOf(clones);
        cloneOverlap = Collections.unmodifiableMap(new TreeMap<>(cloneOverlap));
        cloneSize = Collections.unmodifiableMap(new TreeMap<>(cloneSize));
        cloneSnaps = Collections.unmodifiableMap(new TreeMap<>(cloneSnaps));
    }

    /** Decodes the snap set in an object's attribute. Returns an empty one if there is none or it is damaged. */
    public static SnapSet read(@Nullable Bytes attribute) {
        try {
            return attribute == null ? EMPTY : CODEC.fromBytes(attribute);
        } catch (MalformedInput e) {
            return EMPTY;
        }
    }

    /** Returns whether any clone exists. If so, the object's head exists in the store, even if clients deleted it. */
    public boolean hasClones() {
        return !clones.isEmpty();
    }

    /**
     * Returns the object that has the data of a snapshot: a clone, {@link ObjectId#HEAD}, or {@link #NOTHING} if the
     * object did not exist then. Source: PrimaryLogPG::find_object_context.
     */
    public long find(long snapshot) {
        if (Long.compareUnsigned(snapshot, sequence) > 0) {
            return ObjectId.HEAD;
        }
        for (long clone : clones) {
            if (Long.compareUnsigned(clone, snapshot) >= 0) {
                return snapsOf(clone).contains(snapshot) ? clone : NOTHING;
            }
        }
        return NOTHING;
    }

    /** Returns the snapshots that a clone belongs to, newest first. */
    public List<Long> snapsOf(long clone) {
        return cloneSnaps.getOrDefault(clone, List.of());
    }

    /** Returns the snapshots for which there are clones. */
    public Set<Long> clonedSnaps() {
        Set<Long> all = new TreeSet<>();
        cloneSnaps.values().forEach(all::addAll);
        return all;
    }

    /** Returns the bytes of a clone that the next newer one, or the head, does not share. Ceph: get_clone_bytes. */
    public long ownBytes(long clone) {
        return cloneSize.getOrDefault(clone, 0L) - overlapOf(clone).size();
    }

    /**
     * Returns the total bytes of all clones, without the ranges that each shares with the next newer clone or the head.
     */
    public long ownBytes() {
        return clones.stream().mapToLong(this::ownBytes).sum();
    }

    /** Returns the ranges that a clone shares with the next newer one, or with the head. */
    public IntervalSet overlapOf(long clone) {
        return cloneOverlap.getOrDefault(clone, IntervalSet.EMPTY);
    }

    /** Returns the ranges of a clone that no write to the head, or to a newer clone, has changed since. */
    public IntervalSet sharedWithHead(long clone) {
        ArrayDeque<IntervalSet> overlaps = new ArrayDeque<>(List.of(overlapOf(clone)));
        for (long newer : clones) {
            if (Long.compareUnsigned(newer, clone) > 0) {
                overlaps.add(overlapOf(newer));
            }
        }
        while (overlaps.size() > 1) { // in pairs, so that a fragmented overlap is not visited once for each clone
            overlaps.add(overlaps.remove().intersect(overlaps.remove()));
        }
        return overlaps.remove();
    }

    /** Returns this set with a new newest clone, which shares all of its data with the head. */
    public SnapSet withClone(long clone, List<Long> itsSnaps, long size) {
        List<Long> more = new ArrayList<>(clones);
        more.add(clone);
        return new SnapSet(
                sequence,
                List.of(),
                more,
                with(cloneOverlap, clone, IntervalSet.of(0, size)),
                with(cloneSize, clone, size),
                with(cloneSnaps, clone, List.copyOf(itsSnaps)));
    }

    /**
     * Returns the snap set after a write to the head, which shrinks the overlap between the newest clone and the head.
     *
     * @param kept computes the new overlap from the old one
     */
    public SnapSet withShared(UnaryOperator<IntervalSet> kept) {
        if (clones.isEmpty()) {
            return this;
        }
        long newest = clones.getLast();
        IntervalSet before = overlapOf(newest);
        IntervalSet shared = kept.apply(before);
        if (shared.equals(before)) {
            return this;
        }
        return new SnapSet(sequence, List.of(), clones, with(cloneOverlap, newest, shared), cloneSize, cloneSnaps);
    }

    /**
     * Returns the snap set without a clone. The overlap of the next older clone is intersected with that of the removed
     * one.
     */
    public SnapSet withoutClone(long clone) {
        int index = clones.indexOf(clone);
        List<Long> rest = new ArrayList<>(clones);
        rest.remove(index);
        Map<Long, IntervalSet> overlap = new TreeMap<>(cloneOverlap);
        if (index > 0) {
            long older = clones.get(index - 1);
            overlap.put(older, overlapOf(older).intersect(overlapOf(clone)));
        }
        overlap.remove(clone);
        Map<Long, Long> sizes = new TreeMap<>(cloneSize);
        sizes.remove(clone);
        Map<Long, List<Long>> snapsLeft = new TreeMap<>(cloneSnaps);
        snapsLeft.remove(clone);
        return new SnapSet(sequence, List.of(), rest, overlap, sizes, snapsLeft);
    }

    /** Returns this set with other snapshots for a clone, newest first. */
    public SnapSet withSnaps(long clone, List<Long> itsSnaps) {
        return new SnapSet(
                sequence, List.of(), clones, cloneOverlap, cloneSize, with(cloneSnaps, clone, List.copyOf(itsSnaps)));
    }

    /** Returns the snap set with its snap sequence raised to at least {@code newest}. */
    public SnapSet withSequence(long newest) {
        return Long.compareUnsigned(newest, sequence) <= 0
                ? this
                : new SnapSet(newest, List.of(), clones, cloneOverlap, cloneSize, cloneSnaps);
    }

    private static <V> Map<Long, V> with(Map<Long, V> map, long key, V value) {
        Map<Long, V> changed = new TreeMap<>(map);
        changed.put(key, value);
        return changed;
    }

    private void encode(Encoder out) {
        out.u64(sequence)
                .bool(true) // The field formerly told whether the head exists.
                .list(snaps, (s, l) -> l.u64(s))
                .list(clones, (s, l) -> l.u64(s))
                .map(cloneOverlap, (s, m) -> m.u64(s), (i, m) -> m.put(IntervalSet.CODEC, i))
                .map(cloneSize, (s, m) -> m.u64(s), (n, m) -> m.u64(n))
                .map(cloneSnaps, (s, m) -> m.u64(s), (list, m) -> m.list(list, (s, l) -> l.u64(s)));
    }

    private static SnapSet decode(Decoder in, int version) {
        long sequence = in.u64();
        in.bool();
        return new SnapSet(
                sequence,
                in.list(Decoder::u64),
                in.list(Decoder::u64),
                in.map(Decoder::u64, d -> d.get(IntervalSet.CODEC)),
                in.map(Decoder::u64, Decoder::u64),
                version >= 3 ? in.map(Decoder::u64, d -> d.list(Decoder::u64)) : Map.of());
    }
}
