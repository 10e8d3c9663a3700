package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.store.LruMap;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CacheByteLimit;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A PG's LRU cache of object contexts. Contexts in use are never evicted; the number of idle ones is limited. */
public final class ObjectContextCache {
    private static final int LARGE_BYTES_MAX = 256 << 10;

    private final CacheByteLimit<ObjectId> large = new CacheByteLimit<>(LARGE_BYTES_MAX);
    private final ObjectStore store;
    private final CollectionId collection;
    private final int maxIdle;
    private final Function<ObjectId, EVersion> oldest;
    private final BiConsumer<ObjectContext, Runnable> check;
    private final LruMap<ObjectId, ObjectContext> contexts;

    /**
     * Creates an empty cache of object contexts for one PG's collection.
     *
     * @param oldest returns the oldest version that an object may have in the store; an older one counts as damaged
     * @param check gets each context that was read from the store, and a task that unlocks it
     */
    public ObjectContextCache(
            ObjectStore store,
            CollectionId collection,
            int maxIdle,
            CacheCounters counters,
            Function<ObjectId, EVersion> oldest,
            BiConsumer<ObjectContext, Runnable> check) {
        this.check = check;
        this.oldest = oldest;
        this.store = store;
        this.collection = collection;
        this.maxIdle = maxIdle;
        contexts = LruMap.trimmedByOwner(counters);
    }

    /**
     * Returns an object's context, even if the object does not exist. The object is locked until its state has been
     * read from the store and checked.
     */
    public ObjectContext load(ObjectId id) {
        ObjectContext known = contexts.get(id);
        if (known != null && !(known.isDamaged() && known.isIdle())) {
            return known;
        }
        ObjectContext context = new ObjectContext(id, this::addLarge);
        trim();
        contexts.put(id, context);
        context.acquire(true, true, () -> {});
        store.lookUp(() -> stored(id), found -> {
            if (contexts.touch(id) == context) {
                replace(context, found.orElse(null));
                check.accept(context, context::release);
            }
        });
        return context;
    }

    /**
     * Caches a context for a new object without reading the store. Returns false if a context for that id is already
     * cached.
     */
    public boolean create(ObjectId id) {
        trim();
        return contexts.touch(id) == null && contexts.put(id, new ObjectContext(id, this::addLarge)) == null;
    }

    /**
     * Reads an object's context for a replica, whose objects change without this cache. Must be called within
     * {@link ObjectStore#lookUp}.
     */
    public ObjectContext readUncached(ObjectId id) {
        ObjectContext context = new ObjectContext(id, _ -> {});
        replace(context, stored(id).orElse(null));
        return context;
    }

    private record OnDiskMetadata(ObjectState state, SnapSet clones) {}

    /** Returns an object's metadata from the store, or an empty result if it is damaged. */
    private Optional<OnDiskMetadata> stored(ObjectId id) {
        try {
            Bytes info = store.attribute(collection, id, ObjectInfo.ATTRIBUTE);
            Bytes clones = store.attribute(collection, id, SnapSet.ATTRIBUTE);
            ObjectState state = info == null ? ObjectState.absent() : ObjectState.decode(info);
            if (state.version.compareTo(oldest.apply(id)) < 0) {
                return Optional.empty();
            }
            return Optional.of(
                    new OnDiskMetadata(state, clones == null ? SnapSet.EMPTY : SnapSet.CODEC.fromBytes(clones)));
        } catch (StoreException | MalformedInput e) {
            return Optional.empty();
        }
    }

    private static void replace(ObjectContext context, @Nullable OnDiskMetadata stored) {
        if (stored == null) {
            context.replaceByDamaged();
        } else {
            context.replace(stored.state, stored.clones);
        }
    }

    /**
     * Reloads an object that was changed by something other than a client's operation, such as recovery. Operations
     * that use or await it keep their order.
     */
    public void changed(ObjectId id) {
        ObjectContext known = contexts.touch(id);
        if (known != null && known.isIdle()) {
            contexts.remove(id);
        } else if (known != null) {
            replace(known, stored(id).orElse(null));
        }
    }

    /** Evicts all idle object contexts, because any object may have changed in the store. */
    public void forgetIdle() {
        contexts.values().removeIf(context -> context.isIdle());
    }

    /** Evicts all object contexts, including those with uncommitted changes. */
    public void clear() {
        contexts.clear();
    }

    public int size() {
        return contexts.size();
    }

    private void addLarge(ObjectContext context) {
        large.add(context.id(), context.weight(), id -> {
            ObjectContext old = contexts.touch(id);
            return old == null || old.isIdle() && contexts.remove(id) != null;
        });
    }

    private void trim() {
        if (contexts.size() < maxIdle) {
            return;
        }
        Iterator<ObjectContext> byAge = contexts.values().iterator();
        int looked = 0;
        while (byAge.hasNext() && contexts.size() >= maxIdle && looked++ < 16) {
            if (byAge.next().isIdle()) {
                byAge.remove();
            }
        }
    }
}
