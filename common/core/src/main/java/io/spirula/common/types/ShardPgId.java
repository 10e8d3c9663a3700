package io.spirula.common.types;

import io.spirula.common.encoding.Codec;

/** One shard of a placement group. {@code shard} is {@link #NO_SHARD} in a replicated pool. Ceph: spg_t. */
public record ShardPgId(PgId pg, int shard) implements Comparable<ShardPgId> {
    public static final int NO_SHARD = -1;
    public static final Codec<ShardPgId> CODEC = Codec.struct(
            1,
            1,
            (id, out) -> out.put(PgId.CODEC, id.pg).u8(id.shard),
            in -> new ShardPgId(in.get(PgId.CODEC), (byte) in.u8()));

    public static ShardPgId replica(PgId pg) {
        return new ShardPgId(pg, NO_SHARD);
    }

    /**
     * Parses the text of a placement group, with or without a shard: {@code 1.2f} or {@code 1.2fs0}.
     *
     * @throws IllegalArgumentException if the text is not a PG id
     */
    public static ShardPgId parse(String text) {
        int at = text.indexOf('s');
        return at < 0
                ? replica(PgId.parse(text))
                : new ShardPgId(PgId.parse(text.substring(0, at)), Integer.parseInt(text.substring(at + 1)));
    }

    /** Returns another shard of the same placement group. */
    public ShardPgId at(int other) {
        return other == shard ? this : new ShardPgId(pg, other);
    }

    @Override
    public int compareTo(ShardPgId other) {
        int byPg = pg.compareTo(other.pg);
        return byPg != 0 ? byPg : Integer.compare(shard, other.shard);
    }

    @Override
    public String toString() {
        return shard == NO_SHARD ? pg.toString() : pg + "s" + shard;
    }
}
