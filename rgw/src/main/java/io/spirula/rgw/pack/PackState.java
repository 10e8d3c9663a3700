package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.store.AttributeChange;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The attributes of a pack: its header, its dead slots, and the changes of backtraces that release 0.2 has recorded.
 */
public final class PackState {
    static final String HEADER = "rgw.pack";

    /** The bitmap of the slots to which a move of release 0.2 has pointed the index. */
    static final String ADOPTED = "rgw.pack.adopted";

    /** Says that the directory is no backtrace, because only the bucket's journal has later changes. */
    static final String JOURNALED = "rgw.pack.journaled";

    /** Says that the move into this pack is complete. */
    static final String COMPLETE = "rgw.pack.complete";

    /** The name prefix of bitmaps of slots to which the index will never refer again. */
    static final String DEAD = "rgw.pack.dead.";

    /** The prefix of a backtrace's attributes, in whose place those of a slot have its number. */
    private static final String BACKTRACE = "rgw";

    /**
     * The facts about a pack that are written with its data.
     *
     * @param generation a time in microseconds that exceeds the generations of the packs that the versions came from
     * @param slots the number of slots that the pack had at first
     * @param length the size of the data in bytes
     */
    public record Header(String bucketId, long generation, int slots, int directoryBytes, int length) {
        static final Codec<Header> CODEC = Codec.struct(
                1,
                1,
                (header, out) -> out.string(header.bucketId)
                        .u64(header.generation)
                        .u32(header.slots)
                        .u32(header.directoryBytes)
                        .u32(header.length),
                (in, version) -> new Header(in.string(), in.u64(), in.i32(), in.i32(), in.i32()));
    }

    private final BlobAddress address;
    private final Map<String, Bytes> attributes;
    private final Header header;
    private final BitSet adopted;
    private final BitSet dead = new BitSet();
    private final Map<Integer, Map<String, Bytes>> changes = new HashMap<>();

    PackState(BlobAddress address, Map<String, Bytes> attributes) {
        this.address = address;
        this.attributes = attributes;
        header = Header.CODEC.fromBytes(attributes.getOrDefault(HEADER, Bytes.EMPTY));
        adopted = BitSet.valueOf(attributes.getOrDefault(ADOPTED, Bytes.EMPTY).toArray());
        attributes.forEach((name, value) -> {
            int dot = name.indexOf('.');
            if (name.startsWith(DEAD)) {
                dead.or(BitSet.valueOf(value.toArray()));
            } else if (dot > 0 && name.chars().limit(dot).allMatch(Character::isDigit)) {
                changes.computeIfAbsent(Integer.parseInt(name, 0, dot, 10), unused -> new TreeMap<>())
                        .put(BACKTRACE + name.substring(dot), value);
            }
        });
    }

    /** Returns the name under which a pack stores an attribute of a slot's backtrace. */
    private static String nameOf(int slot, String attribute) {
        return slot + attribute.substring(BACKTRACE.length());
    }

    public BlobAddress address() {
        return address;
    }

    public Header header() {
        return header;
    }

    /** Returns the attributes of the whole pack. */
    public Backtrace backtrace() {
        return new Backtrace(attributes);
    }

    /** Returns whether the move into this pack is complete. */
    public boolean isComplete() {
        return attributes.containsKey(COMPLETE);
    }

    /** Returns whether the index will never refer to a slot again. */
    public boolean isDead(int slot) {
        return dead.get(slot) || changesOf(slot).isDeleted();
    }

    /** Returns whether a slot is dead, or a request may have deleted its version. */
    public boolean mayBeDead(int slot) {
        return isDead(slot) || isUnsettled() || changesOf(slot).isPending();
    }

    /** Returns whether any slot {@linkplain #mayBeDead may be dead}. */
    public boolean hasGarbage() {
        return IntStream.range(0, header.slots).anyMatch(this::mayBeDead);
    }

    /** Returns whether the move into the pack is complete, and nothing has happened to its versions since. */
    public boolean isPristine() {
        return isComplete() && dead.isEmpty() && changes.isEmpty() && !isUnsettled();
    }

    /** Returns whether nothing needs the pack any more. */
    public boolean isEmpty() {
        return isComplete() && IntStream.range(0, header.slots).allMatch(this::isDead);
    }

    /**
     * Returns whether it is unknown if the index has ever referred to a slot. No request has then changed the version
     * here, so the backtrace at its origin still holds.
     */
    public boolean isTentative(int slot) {
        return !isComplete() && !adopted.get(slot) && !changes.containsKey(slot) && !isUnsettled();
    }

    /** Returns whether a request had no space for its pending mark, so that any slot may have changed. */
    private boolean isUnsettled() {
        return !attributes.containsKey(Backtrace.SETTLED);
    }

    /** Returns the attributes that a slot's backtrace has got since the pack was written. */
    public Backtrace changesOf(int slot) {
        Map<String, Bytes> own = new TreeMap<>(changes.getOrDefault(slot, Map.of()));
        if (!isUnsettled()) {
            own.put(Backtrace.SETTLED, Backtrace.SET);
        }
        return new Backtrace(own);
    }

    /** Returns whether the pack has the backtraces of its versions, as one of release 0.2 has. */
    public boolean hasBacktraces() {
        return !attributes.containsKey(JOURNALED);
    }

    /** Returns the change that adds dead slots, unless another one comes first. */
    AttributeChange killing(BitSet slots, Map<String, Bytes> more) {
        Bytes old = attributes.getOrDefault(DEAD, Bytes.EMPTY);
        BitSet all = BitSet.valueOf(old.toArray());
        all.or(slots);
        Map<String, Bytes> values = new TreeMap<>(more);
        values.put(DEAD, Bytes.wrap(all.toByteArray()));
        return new AttributeChange(
                Map.of(DEAD, old, Backtrace.RESTORED, backtrace().restored()), values, List.of());
    }

    /** Returns the size of all attributes in bytes. An OSD writes them all with each change. */
    public long attributeBytes() {
        return attributes.entrySet().stream()
                .mapToLong(e -> (long) e.getKey().length() + e.getValue().size())
                .sum();
    }

    /** Returns the names of the attributes of some slots. */
    List<String> namesOf(BitSet slots) {
        return slots.stream()
                .boxed()
                .flatMap(slot ->
                        changes.getOrDefault(slot, Map.of()).keySet().stream().map(name -> nameOf(slot, name)))
                .toList();
    }
}
