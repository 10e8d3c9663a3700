package io.spirula.common.types;

import io.spirula.common.encoding.Codec;

/**
 * The name of an entity in message headers: a type and a number, such as {@code client.4123} (the global id) or
 * {@code osd.3}. The number is -1 until it is known. Ceph: entity_name_t.
 */
public record EntityId(EntityType type, long number) {
    /** The id that stands for no entity. */
    public static final EntityId NONE = new EntityId(EntityType.NONE, 0);

    public static final Codec<EntityId> CODEC = Codec.of(
            (id, out) -> out.u8(id.type.code()).u64(id.number), in -> shared(EntityType.of(in.u8()), in.u64()));

    /** A cache of recently decoded ids. Threads may race for a slot, because equal ids are interchangeable. */
    private static final EntityId[] DECODED = new EntityId[256];

    /**
     * Returns an entity id, reusing a cached instance if there is an equal one. This saves memory, because the same few
     * clients appear some 100,000 times in an OSD's PG logs.
     */
    private static EntityId shared(EntityType type, long number) {
        int slot = Math.floorMod(number, DECODED.length);
        EntityId id = DECODED[slot];
        if (id == null || id.type != type || id.number != number) {
            id = new EntityId(type, number);
            DECODED[slot] = id;
        }
        return id;
    }

    @Override
    public String toString() {
        return type + "." + (number < 0 ? "?" : Long.toString(number));
    }
}
