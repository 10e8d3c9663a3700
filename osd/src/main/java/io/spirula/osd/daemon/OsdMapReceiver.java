package io.spirula.osd.daemon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.types.Uuid;
import io.spirula.osd.OsdException;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives the OSD maps, epoch by epoch, and stores each before it is used. Ceph: OSD::handle_osd_map. */
final class OsdMapReceiver {
    /** The minimum number of OSD maps to keep: twice the number of epochs after which a PG persists its epoch. */
    private static final int LEAST_KEPT = 100;

    private static final int MAX_SHARED = 40;
    private static final Logger LOG = LoggerFactory.getLogger(OsdMapReceiver.class);

    /** Receives each new OSD map in order, and requests missing maps from the monitors. */
    interface MapListener {
        /** Called with each new OSD map, in order. */
        void advance(OsdMap map);

        /** Called with the last map of a batch. */
        void activate(OsdMap map);

        /** Requests the maps from an epoch on from the monitors. */
        void request(int fromEpoch);

        /** Requests one full map from the monitors. */
        void requestWhole(int epoch);
    }

    /** The newest epoch that a message names, and the epoch of a map in it that is unusable, or 0. */
    private record Receipt(int newest, int damagedEpoch) {
        static final Receipt IGNORED = new Receipt(0, 0);
    }

    private final OsdMetaStore meta;
    private final ObjectStore store;
    private final IntSupplier kept;
    private final MapListener follower;
    private OsdMap current;

    /**
     * Loads the newest stored OSD map, or starts with {@code none}.
     *
     * @param kept the number of newest maps to keep, whether the monitors have them or not: osd_map_cache_size
     */
    OsdMapReceiver(OsdMetaStore meta, ObjectStore store, OsdMap none, IntSupplier kept, MapListener follower) {
        this.kept = kept;
        this.meta = meta;
        this.store = store;
        this.follower = follower;
        OsdMap stored = meta.newest() == 0 ? null : meta.map(meta.newest());
        if (meta.newest() != 0 && stored == null) {
            throw new OsdException("the store lacks the OSD map of epoch " + meta.newest() + ": it is damaged");
        }
        current = stored == null ? none : stored;
    }

    OsdMap current() {
        return current;
    }

    @Nullable
    OsdMap map(int epoch) {
        return epoch == current.epoch() ? current : meta.map(epoch);
    }

    /**
     * Checks the monitors' cluster id.
     *
     * @throws OsdException if it is another cluster
     */
    void requireSameCluster(Uuid monitors) {
        Uuid own = meta.superblock().clusterFsid();
        if (!monitors.equals(own)) {
            throw new OsdException("the store belongs to cluster " + own + " and the monitors to " + monitors
                    + ": check mon host and osd data");
        }
    }

    /** Stores and applies the OSD maps that follow the current one, and requests those that are still missing. */
    void handle(List<OsdMapMessage> batch) {
        int before = current.epoch();
        List<Receipt> receipts = batch.stream().map(this::receive).toList();
        if (current.epoch() != before) {
            follower.activate(current);
        }
        if (receipts.stream().anyMatch(receipt -> receipt.damagedEpoch == current.epoch() + 1)) {
            follower.requestWhole(current.epoch() + 1);
        } else if (receipts.stream()
                .anyMatch(receipt -> Integer.compareUnsigned(receipt.newest, current.epoch()) > 0)) {
            follower.request(wanted());
        }
    }

    private Receipt receive(OsdMapMessage message) {
        if (!message.fsid().equals(meta.superblock().clusterFsid())) {
            LOG.warn("ignoring maps of another cluster, {}", message.fsid());
            return Receipt.IGNORED;
        }
        List<OsdMap> fresh = new ArrayList<>();
        Transaction transaction = new Transaction();
        OsdMap last = current;
        boolean damaged = false;
        try {
            if (hasMapOfAnotherHistory(message)) {
                return Receipt.IGNORED;
            }
            while (true) {
                OsdMap next = next(last, message, transaction);
                if (next == null) {
                    break;
                }
                fresh.add(next);
                last = next;
            }
        } catch (MalformedInput e) {
            LOG.warn(
                    "an OSD map after epoch {} can't be used, requesting the full map: {}",
                    last.epoch(),
                    e.getMessage());
            damaged = true;
        }
        if (!fresh.isEmpty()) {
            take(fresh, message, transaction);
        }
        return new Receipt(message.newest(), damaged ? current.epoch() + 1 : 0);
    }

    /**
     * Returns whether a message has a new full map of another cluster with the same fsid, and logs that. Monitors with
     * new stores can start such a cluster. Its maps lack the pools, so this OSD would delete all its PGs. Its
     * incremental maps are refused because of their CRC.
     */
    private boolean hasMapOfAnotherHistory(OsdMapMessage message) {
        Map.Entry<Integer, Bytes> full = new TreeMap<>(message.fulls()).higherEntry(current.epoch());
        if (full == null || current.epoch() == 0) {
            return false;
        }
        Instant created = OsdMap.CODEC.fromBytes(full.getValue()).created();
        if (created.equals(current.created())) {
            return false;
        }
        LOG.warn(
                "ignoring maps of a cluster that was created at {}, because this OSD's was created at {}: if the"
                        + " monitors have new stores, see docs/operate/backup.md",
                created,
                current.created());
        return true;
    }

    private void take(List<OsdMap> fresh, OsdMapMessage message, Transaction transaction) {
        OsdMap newest = fresh.getLast();
        int oldest = meta.oldest() == 0 ? fresh.getFirst().epoch() : meta.oldest();
        int needed = Math.max(meta.superblock().clusterOsdmapTrimLowerBound(), message.oldest());
        int keepFrom = Math.max(oldest, Math.min(needed, newest.epoch() - Math.max(LEAST_KEPT, kept.getAsInt())));
        meta.trim(keepFrom, transaction);
        meta.save(keepFrom, newest.epoch(), needed, transaction);
        // A peer that hears of these epochs may rely on this OSD having them after a crash only once they are durable.
        // The PGs' own writes follow in the store's order, so nothing has to wait here.
        store.submit(transaction, () -> {});
        for (OsdMap map : fresh) {
            current = map;
            follower.advance(map);
        }
    }

    private @Nullable OsdMap next(OsdMap last, OsdMapMessage message, Transaction transaction) {
        int epoch = last.epoch() + 1;
        Bytes incremental = message.incrementals().get(epoch);
        Bytes full = message.fulls().get(epoch);
        if (incremental != null && last.epoch() > 0) {
            OsdMapIncremental change = OsdMapIncremental.CODEC.fromBytes(incremental);
            OsdMap next = last.apply(change);
            Bytes encoded = next.encoded();
            if (!change.leadsTo(next)) {
                throw new MalformedInput("the incremental map yields a map with CRC " + Integer.toHexString(next.crc())
                        + ", the monitors' has " + Integer.toHexString(change.fullCrc()));
            }
            meta.add(next, encoded, incremental, transaction);
            return next;
        }
        boolean gone = last.epoch() == 0 || message.oldest() > epoch;
        if (full == null && last == current && gone) {
            // The monitors do not have the maps in between any more, or this OSD is new and does not need them.
            // Otherwise they are requested, because no later map tells which members left and came back.
            Map.Entry<Integer, Bytes> first = new TreeMap<>(message.fulls()).higherEntry(last.epoch());
            full = first == null ? null : first.getValue();
        }
        if (full == null) {
            return null;
        }
        OsdMap next = OsdMap.CODEC.fromBytes(full);
        meta.add(next, full.compact(), incremental, transaction);
        return next;
    }

    /** Returns the first epoch to request; 0, for the newest full map, if there is none yet. */
    int wanted() {
        return current.epoch() == 0 ? 0 : current.epoch() + 1;
    }

    /** Returns a message with the OSD maps after epoch {@code known}, for a client or peer; null if there are none. */
    @Nullable
    OsdMapMessage since(int known) {
        if (known >= current.epoch()) {
            return null;
        }
        TreeMap<Integer, Bytes> incrementals = new TreeMap<>();
        int from = Math.max(known + 1, 1);
        boolean whole = current.epoch() - from >= MAX_SHARED || known == 0;
        for (int epoch = from; !whole && epoch <= current.epoch(); epoch++) {
            Bytes incremental = meta.recentIncremental(epoch);
            if (incremental == null) {
                whole = true;
            } else {
                incrementals.put(epoch, incremental);
            }
        }
        TreeMap<Integer, Bytes> fulls = new TreeMap<>();
        if (whole) {
            incrementals.clear();
            fulls.put(current.epoch(), current.encoded());
        }
        // Not the oldest map here: a young OSD has only recent maps, and the receiver would delete its older ones.
        int needed = Math.max(1, meta.superblock().clusterOsdmapTrimLowerBound());
        return new OsdMapMessage(current.fsid(), incrementals, fulls, needed, current.epoch(), Map.of());
    }
}
