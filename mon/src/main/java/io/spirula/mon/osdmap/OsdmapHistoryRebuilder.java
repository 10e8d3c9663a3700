package io.spirula.mon.osdmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.store.ClusterCreationTime;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreFailure;
import io.spirula.mon.store.StoreTransaction;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Rebuilds the OSD maps in a monitor's store from the copies of the OSDs. {@link OsdmapService} reads the result. */
public record OsdmapHistoryRebuilder(KeyValueStore store) {
    /** Returns the transaction that adds an epoch's full and incremental OSD maps, as far as the store lacks them. */
    public StoreTransaction missing(int epoch, Bytes full, @Nullable Bytes incremental) {
        StoreTransaction lacking = new StoreTransaction();
        String number = Integer.toString(epoch);
        if (store.get(OsdmapService.PREFIX, OsdmapService.FULL + number) == null) {
            lacking.put(OsdmapService.PREFIX, OsdmapService.FULL + number, full);
        }
        if (incremental != null && store.get(OsdmapService.PREFIX, number) == null) {
            lacking.put(OsdmapService.PREFIX, number, incremental);
        }
        return lacking;
    }

    private TreeSet<Integer> epochs() {
        TreeSet<Integer> epochs = new TreeSet<>();
        store.scan(OsdmapService.PREFIX, OsdmapService.FULL, (key, value) -> {
            if (key.startsWith(OsdmapService.FULL)) {
                epochs.add(Integer.parseInt(key.substring(OsdmapService.FULL.length())));
            }
            return key.startsWith(OsdmapService.FULL);
        });
        if (epochs.isEmpty()) {
            throw new StoreFailure("no OSD had an OSD map: there is nothing to rebuild");
        }
        return epochs;
    }

    /**
     * Returns the newest epoch in the store.
     *
     * @throws StoreFailure if there is none
     */
    public int newest() {
        return epochs().last();
    }

    /**
     * Turns the OSD maps that were collected from the OSDs into a history without gaps. Removes the maps before the
     * last gap. If the incremental of an epoch is missing, creates one that contains the full map. Writes one epoch at
     * a time, because all maps together may not fit into memory.
     *
     * @return the remaining changes, which the caller writes with the rest of the store. They make the monitor request
     *     the PGs of new pools again; OSDs ignore that for PGs that exist
     */
    public StoreTransaction complete(Instant now) {
        TreeSet<Integer> epochs = epochs();
        int newest = epochs.last();
        int first = newest;
        while (epochs.contains(first - 1)) {
            first--;
        }
        StoreTransaction t = new StoreTransaction();
        for (int epoch : epochs.headSet(first)) {
            t.erase(OsdmapService.PREFIX, OsdmapService.FULL + epoch);
            t.erase(OsdmapService.PREFIX, Integer.toString(epoch));
        }
        for (int epoch = first; epoch <= newest; epoch++) {
            if (store.get(OsdmapService.PREFIX, Integer.toString(epoch)) == null) {
                store.apply(new StoreTransaction().put(OsdmapService.PREFIX, Integer.toString(epoch), whole(epoch)));
            }
        }
        return t.append(ClusterCreationTime.storing(map(newest).created()))
                .put(OsdmapService.PREFIX, PaxosService.FIRST_COMMITTED, first)
                .put(OsdmapService.PREFIX, PaxosService.LAST_COMMITTED, newest)
                .put(OsdmapService.CREATING, "creating", CreatingPgs.CODEC.toBytes(creating(first, newest, now)));
    }

    /** Returns whether {@link #complete} regenerates all keys of a store prefix, so that backups can omit them. */
    public static boolean isRebuilt(String prefix) {
        return prefix.equals(OsdmapService.PREFIX) || prefix.equals(OsdmapService.CREATING);
    }

    /** Returns the encoded incremental OSD map of an epoch, which must be in the store. */
    public Bytes increment(int epoch) {
        return Objects.requireNonNull(store.get(OsdmapService.PREFIX, Integer.toString(epoch)));
    }

    /** Returns the encoded full OSD map of an epoch, which must be in the store. */
    public Bytes full(int epoch) {
        Bytes full = new StoredOsdMaps(store).full(epoch);
        if (full == null) {
            throw new IllegalStateException("the store lacks OSD map " + epoch);
        }
        return full;
    }

    /** Returns the OSD map of an epoch, which must be in the store. */
    public OsdMap map(int epoch) {
        return OsdMap.CODEC.fromBytes(full(epoch));
    }

    private Bytes whole(int epoch) {
        OsdMap map = map(epoch);
        return OsdMapIncremental.first(map.fsid())
                .epoch(epoch)
                .fullMap(full(epoch))
                .fullCrc(map.crc())
                .build()
                .encoded();
    }

    private CreatingPgs creating(int first, int newest, Instant now) {
        CreatingPgs creating = CreatingPgs.NONE;
        for (Map.Entry<Long, PgPool> e : map(newest).pools().entrySet()) {
            PgPool pool = e.getValue();
            if (pool.has(PoolFlag.CREATING)) {
                int since = newest;
                while (since > first && map(since - 1).pool(e.getKey()) != null) {
                    since--;
                }
                creating = creating.with(e.getKey(), 0, pool.pgNum(), since, now);
            }
        }
        return creating;
    }
}
