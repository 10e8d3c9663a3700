package io.spirula.osd.recovery;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The versions of the objects in a range of a store, which a primary and its backfill target compare. Ceph:
 * BackfillInterval.
 */
public record BackfillInterval(SortedMap<ObjectId, EVersion> objects, ObjectId end) {
    /** Returns up to {@code most} objects from {@code begin} on. {@code end} is the first object that was left out. */
    public static BackfillInterval scan(ObjectStore store, CollectionId collection, ObjectId begin, int most) {
        List<ObjectId> some = store.list(collection, begin, ObjectId.MAX, most + 1);
        boolean more = some.size() > most;
        TreeMap<ObjectId, EVersion> versions = new TreeMap<>();
        for (ObjectId object : more ? some.subList(0, most) : some) {
            if (!object.name().isEmpty()) {
                versions.put(object, of(store, collection, object));
            }
        }
        return new BackfillInterval(versions, more ? some.getLast() : ObjectId.MAX);
    }

    /**
     * Returns the version in a stored object's info. Returns zero, which matches no valid version, if the info is
     * absent or damaged.
     */
    public static EVersion of(ObjectStore store, CollectionId collection, ObjectId object) {
        try {
            Bytes info = store.attribute(collection, object, ObjectInfo.ATTRIBUTE);
            return info == null
                    ? EVersion.ZERO
                    : ObjectInfo.CODEC.fromBytes(info).version();
        } catch (MalformedInput | StoreException e) {
            return EVersion.ZERO;
        }
    }

    /**
     * Returns the version to record as needed in the missing set for an object whose local copy is damaged. This is the
     * newest version in the PG log, or else the version in the object's info.
     *
     * <p>If both are unknown, returns a placeholder in epoch 0. The placeholder is derived from the object's hash,
     * because the missing set is indexed by version.
     */
    public static EVersion needed(PgMembership pg, PgStorage storage, ObjectId object) {
        PgLogEntry latest = pg.log().latest(object);
        if (latest != null) {
            return latest.version();
        }
        EVersion known = of(storage.store(), storage.collection(), object);
        return known.equals(EVersion.ZERO) ? new EVersion(0, (object.hash() & 0xffffffffL) + 1) : known;
    }

    /** Returns the objects and their versions, encoded for a backfill scan reply. */
    public Bytes encoded() {
        return new Encoder()
                .map(objects, ObjectId.CODEC::encode, EVersion.CODEC::encode)
                .toBytes();
    }

    /**
     * Decodes the objects and their versions from a backfill scan reply.
     *
     * @throws MalformedInput if the encoding is invalid
     */
    static SortedMap<ObjectId, EVersion> decode(Bytes encoded) {
        return new TreeMap<>(new Decoder(encoded).map(ObjectId.CODEC::decode, EVersion.CODEC::decode));
    }
}
