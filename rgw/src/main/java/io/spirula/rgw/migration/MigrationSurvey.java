package io.spirula.rgw.migration;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.store.LruMap;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The amount of data that a migration has to move. */
final class MigrationSurvey {
    private final Map<String, Long> leavingBytes = new TreeMap<>();
    private final Map<String, Long> arrivingBytes = new TreeMap<>();
    private final Map<String, Long> largestBytes = new TreeMap<>();
    /** The ranges that copies were last seen to share. Each counts once beside its source. */
    private final Map<List<Object>, Boolean> shared = new LruMap<>(100_000);

    private long count;

    void add(PendingMove move) {
        count++;
        for (BlobRef blob : move.blobs()) {
            if (blob.share() == null || shared.put(List.of(blob.id(), blob.offset(), blob.length()), true) == null) {
                leavingBytes.merge(GatewayPools.ofPlace(blob.place()), blob.length(), Long::sum);
                arrivingBytes.merge(move.pool(), blob.length(), Long::sum);
            }
        }
        largestBytes.merge(move.pool(), move.bytes(), Math::max);
    }

    long bytes() {
        return arrivingBytes.values().stream().mapToLong(bytes -> bytes).sum();
    }

    Set<String> sources() {
        return leavingBytes.keySet();
    }

    /**
     * Applies the moves to {@code space}, and checks that the result has room for a second copy of the largest object.
     *
     * @throws StoreException.Full if it has not
     */
    void requireSpace(ClusterSpace space) {
        leavingBytes.forEach((pool, bytes) -> space.add(pool, -bytes));
        arrivingBytes.forEach(space::add);
        for (String pool : space.grownPools()) {
            long lacking = largestBytes.getOrDefault(pool, 0L) - space.room(pool);
            if (lacking > 0) {
                throw new StoreException.Full("the pool '" + pool + "' would lack room for "
                        + NumberFormats.bytes(lacking) + ": add disks, or delete data");
            }
        }
    }

    @Override
    public String toString() {
        return NumberFormats.bytes(bytes()) + " in " + count + " objects, parts and packs";
    }
}
