package io.spirula.rgw.store.copy;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists all generations that may have objects. The journal stores it.
 *
 * @param current the head of the latest complete snapshot, without its log
 * @param building the generation that a gateway is writing, or has abandoned
 * @param leaseMs the time in milliseconds of that gateway's last progress; 0 if it must not complete its snapshot
 * @param replaced the earlier generations, which are removed once the current one has its head
 */
record CopyState(Optional<CopyHead> current, Optional<Generation> building, long leaseMs, List<Generation> replaced) {
    static final CopyState INITIAL = new CopyState(Optional.empty(), Optional.empty(), 0, List.of());
    static final Codec<CopyState> CODEC = Codec.struct(1, 1, CopyState::encode, CopyState::decode);

    private void encode(Encoder out) {
        out.list(current.stream().toList(), CopyHead.CODEC::encode)
                .list(building.stream().toList(), Generation.CODEC::encode)
                .u64(leaseMs)
                .list(replaced, Generation.CODEC::encode);
    }

    private static CopyState decode(Decoder in) {
        return new CopyState(
                in.list(CopyHead.CODEC::decode).stream().findFirst(),
                in.list(Generation.CODEC::decode).stream().findFirst(),
                in.u64(),
                in.list(Generation.CODEC::decode));
    }

    /** Returns whether a snapshot may still be completed. The journal must keep all changes for it. */
    boolean isLeased() {
        return leaseMs != 0;
    }

    Optional<String> pool() {
        return current.map(head -> head.generation().pool());
    }

    /** An abandoned generation in another pool counts as replaced, because that pool may not take a removal now. */
    CopyState leased(Generation generation, Instant now) {
        Stream<Generation> abandoned = building.filter(other -> !other.pool().equals(generation.pool())).stream();
        return new CopyState(
                current,
                Optional.of(generation),
                Math.max(1, now.toEpochMilli()),
                Stream.concat(replaced.stream(), abandoned).toList());
    }

    CopyState released() {
        return new CopyState(current, building, 0, replaced);
    }

    CopyState completed(CopyHead head) {
        return new CopyState(
                Optional.of(head),
                Optional.empty(),
                0,
                Stream.concat(replaced.stream(), current.map(CopyHead::generation).stream())
                        .toList());
    }

    CopyState withOnlyCurrent() {
        return new CopyState(current, Optional.empty(), 0, List.of());
    }

    /** Returns the replaced and the abandoned generations. */
    Stream<Generation> others() {
        return Stream.concat(replaced.stream(), building.stream());
    }

    CopyState without(List<Generation> removed) {
        return new CopyState(
                current,
                Optional.empty(),
                0,
                others().filter(other -> !removed.contains(other)).toList());
    }
}
