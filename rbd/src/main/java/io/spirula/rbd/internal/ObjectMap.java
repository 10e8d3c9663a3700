package io.spirula.rbd.internal;

import static io.spirula.rbd.internal.ImageHeader.HEAD;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.LockType;
import io.spirula.common.rbd.ObjectStates;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.LockRequest;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.internal.RadosCalls;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the object map of an image or a snapshot: two bits for each data object. An object is marked before it is
 * created, and unmarked after it is removed, so the map never misses one. Any thread may use it. Ceph:
 * librbd/ObjectMap.
 */
final class ObjectMap {
    /** The expected state of an unconditional update. */
    static final int ANY = -1;

    /** The maximum number of objects in a map that is loaded. Such a map takes 16 MiB. */
    static final long OBJECTS_MAX = 64L << 20;

    private final ImageHeader image;
    private final ObjectStates states;

    private ObjectMap(ImageHeader image, ObjectStates states) {
        this.image = image;
        this.states = states;
    }

    /** Returns the states of the first {@code count} objects, or null if the map is unreadable or has fewer. */
    static @Nullable ObjectMap load(ImageHeader image, long snapshot, long count) {
        Decoder map = count > OBJECTS_MAX ? null : loadEncoded(image, snapshot);
        ObjectStates states = map == null ? null : ObjectStates.decodeFirst(map, count);
        return states == null ? null : new ObjectMap(image, states);
    }

    /** Returns an encoded object map, or null if it is missing, damaged or too large. */
    static @Nullable Decoder loadEncoded(ImageHeader image, long snapshot) {
        String object = image.objectMap(snapshot);
        Supplier<@Nullable Decoder> load =
                () -> image.pool().find(object, "object_map_load", RbdPoolNamespace.NO_INPUT);
        return RadosCalls.unless(Errno.E2BIG, () -> RadosCalls.unless(Errno.EINVAL, load));
    }

    static void checkSize(long count) {
        RadosCalls.refuseIf(
                count > OBJECTS_MAX,
                Errno.EFBIG,
                "with the feature object-map, an image can have at most " + OBJECTS_MAX + " objects");
    }

    /** Creates or resizes the stored map of the head. Fails with ESTALE if an object beyond the new end is marked. */
    static void resize(ImageHeader image, long count) {
        image.pool()
                .change(
                        image.objectMap(HEAD),
                        "object_map_resize",
                        in -> in.u64(count).u8(ObjectStates.NONEXISTENT));
    }

    /** Gives an invalid map of the head another size, because Linux checks that also if it does not use the map. */
    static void replaceInvalid(ImageHeader image, long count) {
        image.pool().remove(image.objectMap(HEAD));
        image.pool()
                .change(
                        image.objectMap(HEAD),
                        "object_map_resize",
                        in -> in.u64(count).u8(ObjectStates.EXISTS));
    }

    /** Locks the map of the head, so that the updates of an earlier owner of the image's exclusive lock fail. */
    static void lock(ImageHeader image) {
        IoCtx io = image.pool().io().withFullTry();
        Bytes object = Bytes.of(image.objectMap(HEAD));
        String name = ImageHeader.LOCK;
        RadosCalls.ifExists(
                () -> io.lockInfo(object, name).lockers().keySet().forEach(old -> io.breakLock(object, name, old)));
        io.lockExclusive(object, LockRequest.of(name));
    }

    synchronized int state(long object) {
        return states.get(object);
    }

    boolean mayExist(long object) {
        return ObjectStates.byteOf(object) < ObjectStates.bytes(states.size())
                && state(object) != ObjectStates.NONEXISTENT;
    }

    /** Returns the first object from a number on that may exist, or {@link Long#MAX_VALUE} if there is none. */
    synchronized long nextExisting(long from) {
        for (long object = from; object < states.size(); object++) {
            if (states.get(object) != ObjectStates.NONEXISTENT) {
                return object;
            }
        }
        return Long.MAX_VALUE;
    }

    /** Sets an object's state if it is the expected one: first in the stored map of the head, and then in this copy. */
    CompletableFuture<Void> update(long object, int expected, int state) {
        if (state(object) == state) {
            return CompletableFuture.allOf();
        }
        return store(image, HEAD, object, expected, state).thenRun(() -> set(object, expected, state));
    }

    private synchronized void set(long object, int expected, int state) {
        if (expected == ANY || expected == state(object)) {
            states.set(object, state);
        }
    }

    /** Sets an object's state in a stored map, if it is the expected one. */
    static CompletableFuture<Void> store(ImageHeader image, long snapshot, long object, int expected, int state) {
        WriteOperation operation = new WriteOperation();
        if (snapshot == HEAD) {
            operation.exec(
                    "lock",
                    "assert_locked",
                    new Encoder()
                            .struct(
                                    1,
                                    1,
                                    out -> out.string(ImageHeader.LOCK)
                                            .u8(LockType.EXCLUSIVE.code())
                                            .string("")
                                            .string(""))
                            .toBytes());
        }
        Encoder input = new Encoder().u64(object).u64(object + 1).u8(state).bool(expected != ANY);
        operation.exec("rbd", "object_map_update", (expected == ANY ? input : input.u8(expected)).toBytes());
        return CompletableFuture.allOf(
                IoCtxRuntime.onReactor(image.pool().io()).operate(Bytes.of(image.objectMap(snapshot)), operation));
    }
}
