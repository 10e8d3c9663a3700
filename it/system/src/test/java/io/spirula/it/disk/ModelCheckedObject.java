package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.RadosException;
import io.spirula.librados.WriteOperation;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** An object with snapshots that gets random changes, one at a time, and the contents that it must have. */
final class ModelCheckedObject {
    private static final int MAX_BYTES = 3 << 20;
    private static final int MAX_SNAPSHOTS = 2;

    /** The expected data and omap of the object. A removed object counts as an empty one. */
    private record Contents(Bytes data, Map<Bytes, Bytes> omap) {
        static final Contents NONE = new Contents(Bytes.EMPTY, Map.of());

        @Override
        public String toString() {
            return "%d bytes (hash %x), %d pairs (hash %x)"
                    .formatted(data.size(), data.hashCode(), omap.size(), omap.hashCode());
        }
    }

    private final Bytes name;
    private final TreeMap<Long, Contents> snapshots = new TreeMap<>();
    private long newestSnapshot;
    private Contents acknowledged = Contents.NONE;
    private Contents sent = Contents.NONE;

    ModelCheckedObject(String name) {
        this.name = Bytes.of(name);
    }

    /**
     * Applies one random change to the object.
     *
     * @param hasPower returns false once the power is cut, after which an acknowledgement does not count
     */
    void change(IoCtx io, Random random, BooleanSupplier hasPower) {
        if (random.nextInt(40) == 0) {
            snapshot(io, hasPower);
            return;
        }
        WriteOperation operation = new WriteOperation().create(false);
        if (random.nextInt(100) == 0 && !acknowledged.equals(Contents.NONE)) {
            operation = new WriteOperation().remove();
            sent = Contents.NONE;
        } else {
            sent = new Contents(changeData(operation, random), changeOmap(operation, random));
        }
        SnapContext context = new SnapContext(newestSnapshot, List.copyOf(snapshots.descendingKeySet()));
        io.withSnapContext(context).operate(name, operation);
        if (hasPower.getAsBoolean()) {
            acknowledged = sent;
        }
    }

    private void snapshot(IoCtx io, BooleanSupplier hasPower) {
        if (snapshots.size() == MAX_SNAPSHOTS) {
            io.removeSelfManagedSnapshot(snapshots.pollFirstEntry().getKey());
        }
        long id = io.createSelfManagedSnapshot();
        if (hasPower.getAsBoolean()) {
            assertThat(id).as("a new snapshot").isGreaterThan(newestSnapshot);
            newestSnapshot = id;
            snapshots.put(id, acknowledged);
        }
    }

    private Bytes changeData(WriteOperation operation, Random random) {
        byte[] old = acknowledged.data().toArray().clone();
        int offset = random.nextInt(old.length + 1);
        int choice = random.nextInt(20);
        if (choice == 0) {
            Bytes data = bytes(random, random.nextInt(random.nextBoolean() ? MAX_BYTES : 30_000));
            operation.writeFull(data);
            return data;
        } else if (choice == 1) {
            operation.truncate(offset);
            return Bytes.wrap(Arrays.copyOf(old, offset));
        } else if (choice == 2 && offset < old.length - 1) { // Zeros up to the end would truncate the object.
            int end = Math.min(old.length - 1, offset + 1 + random.nextInt(200_000));
            operation.zero(offset, end - offset);
            Arrays.fill(old, offset, end, (byte) 0);
            return Bytes.wrap(old);
        }
        boolean isAligned = choice >= 12;
        int length = choice < 5 ? 1 + random.nextInt(1 << 20) : isAligned ? 4096 : 1 + random.nextInt(20_000);
        offset = Math.min(isAligned ? offset & -4096 : offset, MAX_BYTES - length);
        Bytes data = bytes(random, length);
        operation.write(offset, data);
        byte[] changed = Arrays.copyOf(old, Math.max(old.length, offset + length));
        System.arraycopy(data.toArray(), 0, changed, offset, length);
        return Bytes.wrap(changed);
    }

    private Map<Bytes, Bytes> changeOmap(WriteOperation operation, Random random) {
        Map<Bytes, Bytes> omap = new HashMap<>(acknowledged.omap());
        Bytes key = Bytes.of("key" + random.nextInt(200));
        int choice = random.nextInt(6);
        if (choice == 0) {
            operation.removeOmap(List.of(key));
            omap.remove(key);
        } else if (choice < 4) {
            Bytes value = bytes(random, random.nextInt(2000));
            operation.setOmap(Map.of(key, value));
            omap.put(key, value);
        }
        return omap;
    }

    private static Bytes bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Checks the object and its snapshots. The last change may or may not have happened if it was not acknowledged. */
    void verify(IoCtx io) {
        Contents found = read(io);
        assertThat(found).as(name.utf8()).isIn(acknowledged, sent);
        acknowledged = found;
        sent = found;
        snapshots.forEach((id, contents) ->
                assertThat(read(io.atSnapshot(id))).as(name.utf8() + "@" + id).isEqualTo(contents));
    }

    private Contents read(IoCtx io) {
        try {
            return new Contents(Bytes.wrap(io.read(name.utf8())), io.omap(name));
        } catch (RadosException e) {
            if (!e.is(Errno.ENOENT)) {
                throw e;
            }
            return Contents.NONE;
        }
    }
}
