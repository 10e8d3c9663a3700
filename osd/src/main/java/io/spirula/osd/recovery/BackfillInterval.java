package io.spirula.osd.recovery;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgContext;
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

    /** Returns an object's version, or zero if it is damaged, so that it equals no other. */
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
     * Returns the needed version of an object whose local copy is damaged: the newest version in the log, or else the
     * one in the object's info. If both are unknown, returns a version that is older than all others and most likely
     * unique, because missing objects are ordered by their versions.
     */
    public static EVersion needed(PgContext pg, ObjectId object) {
        PgLogEntry latest = pg.log().latest(object);
        if (latest != null) {
            return latest.version();
        }
        EVersion known = of(pg.store(), pg.collection(), object);
        return known.equals(EVersion.ZERO) ? new EVersion(0, (object.hash() & 0xffffffffL) + 1) : known;
    }

    /** Returns the objects and their versions, encoded for a backfill scan reply. */
    public Bytes encoded() {
        return new Encoder()
                .map(objects, ObjectId.CODEC::encode, EVersion.CODEC::encode)
                .toBytes();
    }

    /** Decodes versions from a message. Throws MalformedInput. */
    static SortedMap<ObjectId, EVersion> decode(Bytes encoded) {
        return new TreeMap<>(new Decoder(encoded).map(ObjectId.CODEC::decode, EVersion.CODEC::decode));
    }
}
