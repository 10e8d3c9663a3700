package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The divergent writes that this OSD has undone. Of two copies of an object, the newer one counts as current. That is
 * wrong if a disk loses the change that undid a write, and neither the PG log nor another OSD can show it. So the OSD
 * remembers these writes until their objects have newer versions, and looks for them when it loads the PG. The records
 * are persisted through {@link PgMetaObject}.
 */
public final class UndoneWrites {
    /** The number of objects above which the oldest record is dropped. */
    private static final int OBJECTS_MAX = 1000;

    /** The number of versions of one object above which the oldest is dropped. */
    private static final int VERSIONS_MAX = 100;

    static final Bytes PREFIX = Bytes.of("undone/");

    /**
     * The undone writes of one object.
     *
     * @param current the version that the object has unless the PG log has an entry for it; zero if it does not exist
     */
    public record Versions(SortedSet<EVersion> undone, EVersion current) {}

    private final PgMetaObject meta;
    private final TreeMap<ObjectId, Versions> objects = new TreeMap<>();

    UndoneWrites(PgMetaObject meta) {
        this.meta = meta;
    }

    public SortedMap<ObjectId, Versions> objects() {
        return Collections.unmodifiableSortedMap(objects);
    }

    /** Records that an object has gone back from the versions {@code undone} to the version {@code current}. */
    public void add(ObjectId object, Collection<EVersion> undone, EVersion current) {
        TreeSet<EVersion> all = undoneOf(object);
        all.addAll(undone);
        while (all.size() > VERSIONS_MAX) {
            all.removeFirst();
        }
        put(object, all, current);
        if (objects.size() > OBJECTS_MAX) {
            Comparator<Versions> byAge = Comparator.comparing(one -> one.undone.last());
            remove(Collections.min(objects.entrySet(), Map.Entry.comparingByValue(byAge))
                    .getKey());
        }
    }

    /** Notes that recovery has stored an object. A later peering may have kept a write that this OSD had undone. */
    public void recovered(ObjectId object, EVersion version) {
        if (objects.containsKey(object)) {
            TreeSet<EVersion> undone = undoneOf(object);
            undone.remove(version);
            put(object, undone, version);
        }
    }

    /** Notes that a write has left the PG log. It cannot be undone any more, so all older versions count as stale. */
    void trimmed(PgLogEntry entry) {
        if (!entry.isError() && objects.containsKey(entry.object())) {
            put(
                    entry.object(),
                    new TreeSet<>(undoneOf(entry.object()).tailSet(entry.version(), false)),
                    entry.isDelete() ? EVersion.ZERO : entry.version());
        }
    }

    /** Moves the records of matching objects to another PG. */
    void moveTo(UndoneWrites other, Predicate<ObjectId> moves) {
        new TreeMap<>(objects).forEach((object, versions) -> {
            if (moves.test(object)) {
                remove(object);
                other.add(object, versions.undone, versions.current);
            }
        });
    }

    void load(Bytes key, Bytes value) {
        ObjectId object = ObjectId.CODEC.fromBytes(key.slice(PREFIX.size(), key.size() - PREFIX.size()));
        Decoder in = new Decoder(value);
        List<EVersion> undone = in.list(EVersion.CODEC::decode);
        objects.put(object, new Versions(new TreeSet<>(undone), in.get(EVersion.CODEC)));
    }

    private TreeSet<EVersion> undoneOf(ObjectId object) {
        Versions known = objects.get(object);
        return known == null ? new TreeSet<>() : new TreeSet<>(known.undone);
    }

    private void put(ObjectId object, SortedSet<EVersion> undone, EVersion current) {
        if (undone.isEmpty()) {
            remove(object);
            return;
        }
        objects.put(object, new Versions(undone, current));
        Encoder out = new Encoder(32).list(undone, EVersion.CODEC::encode);
        meta.put(key(object), out.put(EVersion.CODEC, current).toBytes());
    }

    private void remove(ObjectId object) {
        objects.remove(object);
        meta.remove(key(object));
    }

    private static Bytes key(ObjectId object) {
        return new Encoder(64).raw(PREFIX).put(ObjectId.CODEC, object).toBytes();
    }
}
