package io.spirula.common.pg;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of one advisory lock of the object class {@code lock}, as it is stored and as clients receive it.
 *
 * @param tag a text that all lockers of a lock must give. Ceph: lock_info_t.
 */
public record LockInfo(SortedMap<LockerId, Locker> lockers, LockType type, Bytes tag) {
    public static final Codec<LockInfo> CODEC = Codec.struct(1, 1, LockInfo::encode, LockInfo::decode);

    /** Identifies a locker among those of a lock. Ceph: locker_id_t. */
    public record LockerId(EntityId client, Bytes cookie) implements Comparable<LockerId> {
        public static final Codec<LockerId> CODEC = Codec.struct(
                1,
                1,
                (id, out) -> out.put(EntityId.CODEC, id.client).bytes(id.cookie),
                in -> new LockerId(in.get(EntityId.CODEC), in.name()));

        @Override
        public int compareTo(LockerId other) {
            int c = Integer.compare(client.type().code(), other.client.type().code());
            c = c != 0 ? c : Long.compare(client.number(), other.client.number());
            return c != 0 ? c : cookie.compareTo(other.cookie);
        }
    }

    /**
     * One holder of a lock. Ceph: locker_info_t.
     *
     * @param expiration the time at which the lock is released, or the epoch if it does not expire
     */
    public record Locker(Instant expiration, EntityAddr address, Bytes description) {
        public static final Codec<Locker> CODEC = Codec.struct(
                1,
                1,
                (l, out) ->
                        out.time(l.expiration).put(EntityAddr.CODEC, l.address).bytes(l.description),
                in -> new Locker(in.time(), in.get(EntityAddr.CODEC), in.name()));

        public boolean hasExpired(Instant now) {
            return !expiration.equals(Instant.EPOCH) && expiration.isBefore(now);
        }
    }

    /** Returns a lock that was never taken. */
    public static LockInfo unused() {
        return new LockInfo(new TreeMap<>(), LockType.NONE, Bytes.EMPTY);
    }

    private void encode(Encoder out) {
        out.map(lockers, (k, e) -> e.put(LockerId.CODEC, k), (v, e) -> e.put(Locker.CODEC, v))
                .u8(type.code())
                .bytes(tag);
    }

    private static LockInfo decode(Decoder in) {
        return new LockInfo(
                new TreeMap<>(in.map(d -> d.get(LockerId.CODEC), d -> d.get(Locker.CODEC))),
                LockType.of(in.u8()),
                in.name());
    }
}
