package io.spirula.mon.osdmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.OsdXInfo;
import io.spirula.common.maps.UpmapCleanup;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.message.mon.MonGetPurgedSnaps;
import io.spirula.common.message.mon.MonGetPurgedSnapsReply;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import io.spirula.mon.failure.PoolFullFlagsCalculator;
import io.spirula.mon.service.DaemonMetadata;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonSession;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.ClusterCreationTime;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The OSD map: every epoch as an incremental and a full map, and the placement groups that are being created. Ceph:
 * OSDMonitor.
 */
public final class OsdmapService extends PaxosService {
    public static final String PREFIX = "osdmap";
    private static final Logger LOG = LoggerFactory.getLogger(OsdmapService.class);
    static final String FULL = "full_";
    static final String CREATING = "osd_pg_creating";

    private static final String METADATA = "osd_metadata";
    private static final int MAX_LOGGED_UPMAPS = 20;
    /** The changes after which an epoch takes no further request. Each change costs time for all earlier ones. */
    private static final int CHANGES_MAX = 250;

    /**
     * An epoch takes the boots of one in so many OSDs, or {@link #CHANGES_MAX} if that is more. The cost of an epoch
     * grows with the cluster, so the number of epochs for a boot of all OSDs must not. {@link #markDownForBoot} counts
     * as a boot.
     */
    private static final int BOOT_EPOCHS = 4;

    /** The size of the booting OSDs' metadata after which an epoch takes no further request. */
    private static final int METADATA_BYTES_MAX = 8 << 20;

    /** The entries of pg_temp after which an epoch takes no further request, so that its incremental stays small. */
    private static final int PG_TEMPS_MAX = 10_000;

    /**
     * Each OSD encodes and stores every full map. So epochs are this far apart for every {@link #OSDS_PER_INTERVAL}
     * OSDs. Those that are down but in count too, because they read maps while they boot.
     */
    private static final Duration EPOCH_INTERVAL = Duration.ofMillis(50);

    private static final int OSDS_PER_INTERVAL = 500;

    private final Clock clock;
    private final StoredOsdMaps history;
    private final OsdMapSender sender;
    private final MonSessionMap sessions;
    private final Supplier<OsdMapIncremental> firstIncrement;
    private OsdMap map;
    private CreatingPgs creating = CreatingPgs.NONE;
    private CreatingPgs storedCreating = CreatingPgs.NONE;
    private OsdMapIncremental.Builder pending;
    private int pendingChanges;
    private int pendingBoots;
    private int pendingPgTemps;
    private long pendingMetadataBytes;
    private long nextEpochNanos;
    private boolean isPreviewing;
    private @Nullable OsdMap pendingMap;

    /** Whether {@link #pendingMap} lacks changes of pg_temp or up_thru. */
    private boolean lacksPeeringChanges;

    /** The OSDs whose boots, or {@linkplain #markDownForBoot first steps} of them, {@link #pendingMap} lacks. */
    private final BitSet lackedBoots = new BitSet();

    /**
     * The PGs in {@link #creating} that OSDs have since reported as created. They are collected here and counted in
     * {@link #leftByPool}, so that a report does not have to copy the whole immutable set.
     */
    private final TreeSet<PgId> createdPgs = new TreeSet<>();
    /** The placement groups whose creation the next epoch requests again. */
    private final TreeSet<PgId> pgsToRecreate = new TreeSet<>();

    private Map<Long, Integer> leftByPool = new TreeMap<>();
    private Map<Integer, SortedMap<PgId, CreatingPgs.PgCreateInfo>> creatingByPrimary = Map.of();

    /** The encoded metadata of the OSDs that boot in the next epoch. */
    private final Map<Integer, Bytes> pendingMetadata = new TreeMap<>();

    private final PurgedSnaps purgedSnaps;
    private final BlocklistExpiryTimes blocklistExpiryTimes;
    /** The unused snapshot ids, by pool, that the next OSD map epoch records as purged. See {@link #skipSnap}. */
    private final TreeMap<Long, IntervalSet> skippedSnaps = new TreeMap<>();

    private final TrimLimits trimLimits;
    private final List<Consumer<OsdMap>> listeners = new ArrayList<>();

    /**
     * The limits for the removal of old maps.
     *
     * @param oldestNeeded returns the oldest epoch that a placement group still needs
     * @param epochsKept returns the minimum number of epochs to keep (mon_min_osdmap_epochs)
     */
    public record TrimLimits(LongSupplier oldestNeeded, LongSupplier epochsKept) {}

    /**
     * Creates the service that keeps the OSD map.
     *
     * @param firstIncrement returns the incremental that creates a new cluster's first map
     */
    public OsdmapService(
            KeyValueStore store,
            Reactor reactor,
            Uuid fsid,
            MonSessionMap sessions,
            Supplier<OsdMapIncremental> firstIncrement,
            TrimLimits trimLimits) {
        super(PREFIX, store);
        clock = reactor.clock();
        nextEpochNanos = clock.nanoTime();
        history = new StoredOsdMaps(store);
        sender = new OsdMapSender(this, history, reactor);
        this.sessions = sessions;
        this.firstIncrement = firstIncrement;
        this.trimLimits = trimLimits;
        purgedSnaps = new PurgedSnaps(store);
        blocklistExpiryTimes = new BlocklistExpiryTimes(store);
        map = OsdMap.empty(fsid);
        pending = OsdMapIncremental.after(map);
    }

    @Override
    protected long versionsKept() {
        return trimLimits.epochsKept().getAsLong();
    }

    @Override
    protected long trimFloor(long wanted) {
        long floor = Math.min(wanted, trimLimits.oldestNeeded().getAsLong());
        return floor > firstCommitted() ? history.lastFull(floor) : floor;
    }

    @Override
    protected boolean isFull() {
        return pendingChanges >= CHANGES_MAX
                || pendingPgTemps >= PG_TEMPS_MAX
                || pendingBoots >= Math.max(CHANGES_MAX, map.maxOsd() / BOOT_EPOCHS)
                || pendingMetadataBytes >= METADATA_BYTES_MAX;
    }

    @Override
    protected long proposalDelayNanos() {
        return isFull() ? 0 : nextEpochNanos - clock.nanoTime();
    }

    /** Adds a listener that is called with every new map after its commit. */
    public void listen(Consumer<OsdMap> listener) {
        listeners.add(listener);
    }

    public BlocklistExpiryTimes blocklistExpiryTimes() {
        return blocklistExpiryTimes;
    }

    /** Returns the committed OSD map. */
    public OsdMap map() {
        return map;
    }

    /** Returns the OSD map with the pending changes. */
    public OsdMap pendingMap() {
        if (lacksPeeringChanges) {
            pendingMap = null;
        }
        return pendingMapForPeering();
    }

    /**
     * Returns the pending map, but possibly with an older pg_temp and up_thru. All OSDs ask for these at once when a
     * rack is lost, and a new map for each request would take quadratic time.
     */
    OsdMap pendingMapForPeering() {
        if (!lackedBoots.isEmpty()) {
            pendingMap = null;
        }
        return cachedPendingMap();
    }

    /**
     * Like {@link #pendingMapForPeering}, but the entries of all other OSDs may lack their pending boots. All OSDs boot
     * at once after a power cut.
     */
    OsdMap pendingMapFor(int osd) {
        return lackedBoots.get(osd) ? pendingMapForPeering() : cachedPendingMap();
    }

    private OsdMap cachedPendingMap() {
        OsdMap m = pendingMap;
        if (m == null) {
            lacksPeeringChanges = false;
            lackedBoots.clear();
            m = isDirty() || isPreviewing ? map.apply(pending.build()) : map;
            pendingMap = m;
        }
        return m;
    }

    /** Runs a command that changes only the OSD map, on a copy of the committed one. Returns that copy. */
    public OsdMap preview(Runnable command) {
        OsdMapIncremental.Builder real = pending;
        pending = OsdMapIncremental.after(map);
        pendingMap = null;
        isPreviewing = true;
        try {
            command.run();
            return pendingMap();
        } finally {
            isPreviewing = false;
            pending = real;
            pendingMap = null;
        }
    }

    /** Returns whether the current command runs within {@link #preview}. */
    public boolean isPreviewing() {
        return isPreviewing;
    }

    /** Adds changes to the next epoch of the OSD map. */
    public void change(Consumer<OsdMapIncremental.Builder> change) {
        if (!isPreviewing) {
            propose();
            pendingChanges++;
        }
        change.accept(pending);
        pendingMap = null;
    }

    /** Adds the boot of an OSD to the next epoch. The change must concern only the entry of that OSD. */
    void boot(int osd, Map<String, String> metadata, Consumer<OsdMapIncremental.Builder> change) {
        changeForBoot(osd, change);
        Bytes encoded = DaemonMetadata.encode(metadata);
        pendingMetadata.put(osd, encoded);
        pendingMetadataBytes += encoded.size();
    }

    /** Marks the previous process of a booting OSD down. It must be up in {@link #pendingMapFor}. */
    void markDownForBoot(int osd) {
        changeForBoot(osd, inc -> inc.xorState(osd, OsdState.UP));
    }

    private void changeForBoot(int osd, Consumer<OsdMapIncremental.Builder> change) {
        propose();
        change.accept(pending);
        lackedBoots.set(osd);
        pendingBoots++;
    }

    void setPgTemp(PgId pg, List<Integer> acting) {
        propose();
        pending.putPgTemp(pg, acting);
        pendingPgTemps++;
        lacksPeeringChanges = true;
    }

    void setUpThru(int osd, int epoch) {
        propose();
        pending.putUpThru(osd, epoch);
        lacksPeeringChanges = true;
    }

    int pendingUpThru(int osd) {
        return pending.upThru(osd, pendingMapFor(osd).osd(osd).info().upThru());
    }

    /** Puts a changed pool into the next map, whose epoch becomes the pool's last change. */
    public void changePool(long id, PgPool.Builder changed) {
        change(inc -> inc.putPool(id, changed.lastChange(map.epoch() + 1).build()));
    }

    /** Makes the primary of a placement group create it again. Returns false if it is already being created. */
    public boolean createAgain(PgId pg) {
        boolean inProgress = creating.pgs().containsKey(pg) && !createdPgs.contains(pg) || pgsToRecreate.contains(pg);
        if (!inProgress) {
            propose();
            pgsToRecreate.add(pg);
        }
        return !inProgress;
    }

    /** Returns whether a snapshot of a pool has been removed, or is removed by a pending change. */
    public boolean isRemovedSnap(long pool, long snap) {
        return pendingMap()
                        .removedSnapsQueue()
                        .getOrDefault(pool, IntervalSet.EMPTY)
                        .contains(snap)
                || skippedSnaps.getOrDefault(pool, IntervalSet.EMPTY).contains(snap)
                || purgedSnaps.contains(pool, snap);
    }

    /**
     * Records a snapshot id that was skipped, and never belonged to a snapshot, as purged. Removing a self-managed
     * snapshot skips an id, which would otherwise leave a gap in the ranges of purged snapshots.
     */
    public void skipSnap(long pool, long snap) {
        propose();
        skippedSnaps.merge(pool, IntervalSet.of(snap, 1), IntervalSet::plus);
    }

    @Override
    protected void createInitial() {
        pending = firstIncrement.get().toBuilder();
        pendingMap = null;
        propose();
    }

    @Override
    protected void updateFromPaxos(long version) {
        if (version == map.epoch() + 1L && map.epoch() > 0) {
            Bytes increment = history.increment(version);
            if (increment != null) {
                map = map.apply(OsdMapIncremental.CODEC.fromBytes(increment));
            }
        }
        if (map.epoch() != version) {
            OsdMap full = history.map(version);
            if (full == null) {
                throw new IllegalStateException("the store lacks OSD map " + version);
            }
            map = full;
        }
        sender.mapChanged();
        int readers = Math.max(map.numUpOsds(), map.numInOsds());
        nextEpochNanos = clock.nanoTime() + EPOCH_INTERVAL.toNanos() * (readers / OSDS_PER_INTERVAL);
        Bytes stored = store().get(CREATING, "creating");
        CreatingPgs before = creating.without(createdPgs);
        storedCreating = stored == null ? CreatingPgs.NONE : CreatingPgs.CODEC.fromBytes(stored);
        creating = storedCreating.without(createdPgs).mapped(map, before);
        createdPgs.retainAll(storedCreating.pgs().keySet());
        leftByPool = creating.countByPool();
        creatingByPrimary = creating.byPrimary();
        listeners.forEach(l -> l.accept(map));
    }

    @Override
    protected void createPending() {
        pending = OsdMapIncremental.after(map);
        pendingMap = null;
        pendingChanges = 0;
        pendingBoots = 0;
        pendingPgTemps = 0;
        pgsToRecreate.clear();
        pendingMetadata.clear();
        pendingMetadataBytes = 0;
        skippedSnaps.clear();
        blocklistExpiryTimes.createPending();
    }

    @Override
    protected void encodePending(StoreTransaction transaction, long version) {
        Instant now = clock.steadyNow();
        pending.modified(now);
        stampChanges(now);
        OsdMap wanted = map.apply(pending.build());
        forgetTemporaryMappings(wanted);
        removeInvalidUpmaps(wanted);
        PoolFullFlagsCalculator.corrections(wanted).forEach(pending::putPool);
        OsdMapIncremental increment = pending.build().sealed(map);
        OsdMap next = map.apply(increment);
        transaction.put(prefix(), Long.toString(version), increment.encoded());
        if (StoredOsdMaps.needsFull(next)) {
            transaction.put(prefix(), FULL + version, next.encoded());
        }
        if (isNew()) {
            transaction.append(ClusterCreationTime.storing(next.created()));
        }
        encodeCreating(transaction, increment, next, now);
        encodePurgedSnaps(transaction, increment);
        blocklistExpiryTimes.encodePending(transaction, map, next);
        pendingMetadata.forEach((osd, metadata) -> transaction.put(METADATA, osd.toString(), metadata));
    }

    private void encodePurgedSnaps(StoreTransaction transaction, OsdMapIncremental increment) {
        purgedSnaps.addEpoch(transaction, increment.epoch(), increment.newPurgedSnaps());
        TreeMap<Long, IntervalSet> purged = new TreeMap<>(increment.newPurgedSnaps());
        skippedSnaps.forEach((pool, snaps) -> purged.merge(pool, snaps, IntervalSet::plus));
        purged.forEach((pool, snaps) -> purgedSnaps.add(transaction, pool, snaps, increment.epoch()));
    }

    /**
     * Sets {@code last_up_change}, {@code last_in_change} and the OSDs' {@code down_stamp} in the pending incremental.
     */
    private void stampChanges(Instant now) {
        OsdMapIncremental inc = pending.build();
        boolean upChange = !inc.newUpClient().isEmpty()
                || inc.newState().values().stream().anyMatch(bits -> bits == 0 || (bits & OsdState.UP) != 0);
        boolean inChange = inc.newWeight().entrySet().stream().anyMatch(e -> {
            OsdMapEntry before = map.osd(e.getKey());
            return (before.weight() == OsdMapEntry.OUT) != (e.getValue() == OsdMapEntry.OUT);
        });
        inc.newState().forEach((osd, bits) -> {
            if ((bits == 0 || (bits & OsdState.UP) != 0) && map.isUp(osd)) {
                OsdXInfo xinfo = inc.newXinfo().getOrDefault(osd, map.osd(osd).xinfo());
                pending.putXinfo(osd, xinfo.withDownStamp(now));
            }
        });
        if (upChange) {
            pending.newLastUpChange(now);
        }
        if (inChange) {
            pending.newLastInChange(now);
        }
    }

    /** Removes temporary acting sets of deleted pools, and those whose OSDs are all down. Ceph: OSDMap::clean_temps. */
    private void forgetTemporaryMappings(OsdMap next) {
        next.pgTemp().forEach((pg, acting) -> {
            if (!PoolLookup.containsPg(next, pg) || acting.stream().noneMatch(next::isUp)) {
                pending.putPgTemp(pg, List.of());
            }
        });
    }

    /** Removes the upmaps that violate the pools, rules or weights of the next map. */
    private void removeInvalidUpmaps(OsdMap next) {
        UpmapCleanup cleanup = UpmapCleanup.since(map, next);
        cleanup.addTo(pending);
        cleanup.dropped().entrySet().stream()
                .limit(MAX_LOGGED_UPMAPS)
                .forEach(e -> LOG.info("removing the upmap of placement group {}: {}", e.getKey(), e.getValue()));
        if (cleanup.dropped().size() > MAX_LOGGED_UPMAPS) {
            LOG.info(
                    "removing the upmaps of {} more placement groups",
                    cleanup.dropped().size() - MAX_LOGGED_UPMAPS);
        }
    }

    private void encodeCreating(StoreTransaction transaction, OsdMapIncremental increment, OsdMap next, Instant now) {
        CreatingPgs changed = creating.without(createdPgs);
        for (Map.Entry<Long, PgPool> e : increment.newPools().entrySet()) {
            if (map.pool(e.getKey()) == null) {
                changed = changed.with(e.getKey(), 0, e.getValue().pgNum(), next.epoch(), now);
            }
        }
        for (long pool : increment.oldPools()) {
            changed = changed.withoutPool(pool);
        }
        for (PgId pg : pgsToRecreate) {
            changed = changed.with(pg.pool(), pg.seed(), pg.seed() + 1, next.epoch(), now);
        }
        createdPgs.removeAll(pgsToRecreate);
        if (!changed.pgs().keySet().equals(storedCreating.pgs().keySet())) {
            transaction.put(CREATING, "creating", CreatingPgs.CODEC.toBytes(changed));
        }
    }

    @Override
    protected void eraseVersion(StoreTransaction transaction, long version) {
        super.eraseVersion(transaction, version);
        transaction.erase(prefix(), FULL + version);
    }

    /**
     * Records that an OSD has created a PG, so that the monitor stops requesting its creation. The record is persisted
     * only with the next OSD map. If the monitor restarts before that, it repeats the request, which is harmless.
     */
    public void created(PgId pg) {
        if (creating.pgs().containsKey(pg) && createdPgs.add(pg)) {
            leftByPool.merge(pg.pool(), -1, Integer::sum);
        }
    }

    /**
     * Clears the flag {@code creating} of pools whose PGs have all been created. OSDs create PGs only for pools with
     * that flag. Must be called while Paxos is writeable.
     */
    @Override
    public void tick() {
        cachedPendingMap().pools().forEach((id, pool) -> {
            boolean isCommitted = map.pool(id) != null;
            if (pool.has(PoolFlag.CREATING) && isCommitted && leftByPool.getOrDefault(id, 0) == 0) {
                change(inc -> inc.putPool(
                        id, pool.toBuilder().flag(PoolFlag.CREATING, false).build()));
            }
        });
    }

    public Map<String, String> metadata(int osd) {
        Map<String, String> reported = new TreeMap<>(storedMetadata(osd));
        reported.remove(OsdBootHandler.LAST_STORE);
        return reported;
    }

    /** Returns the metadata of the last boot with this number, which outlives the OSD, with the monitors' own entry. */
    Map<String, String> storedMetadata(int osd) {
        return DaemonMetadata.decode(store().get(METADATA, Integer.toString(osd)));
    }

    @Override
    protected void afterCommit() {
        sessions.subscribers("osdmap", sender::sendMaps);
        sessions.subscribers("osd_pg_creates", this::sendCreates);
    }

    public OsdMapSender sender() {
        return sender;
    }

    /**
     * Answers a routed request with the maps after epoch {@code has}. The answer only names the first epoch, because
     * the monitor that has the OSD's connection sends the maps from its own store.
     */
    void sendNewerMaps(MonSession session, int has) {
        int known = Math.max(has, session.osdEpoch());
        if (known < map.epoch()) {
            session.send(sender.message(Map.of(known + 1, Bytes.EMPTY), Map.of()));
            session.osdEpoch(map.epoch());
        }
    }

    /**
     * Returns whether a session belongs to the OSD's current instance: the process that the OSD map shows as up for
     * this OSD id.
     */
    boolean isUpInstance(MonSession session, int osd) {
        OsdMap pendingNow = pendingMapFor(osd);
        return pendingNow.isUp(osd) && pendingNow.osd(osd).client().equals(session.addrs());
    }

    /** Returns the snapshots that were purged in a range of epochs. */
    public MonGetPurgedSnapsReply purgedSnaps(MonGetPurgedSnaps range) {
        PurgedSnaps.PurgedSnapsPage listing = purgedSnaps.list(range.start(), range.last());
        return new MonGetPurgedSnapsReply(version(), range.start(), listing.last(), listing.snaps());
    }

    /** Returns the map of an epoch, or null if it is not in the store. */
    public @Nullable OsdMap mapOf(long epoch) {
        return epoch == map.epoch() ? map : history.map(epoch);
    }

    /** Sends an OSD the placement groups that it must create. Ceph: send_pg_creates. */
    public void sendCreates(MonSession session) {
        MonSession.Subscription s = session.subscriptions().get("osd_pg_creates");
        int osd = OsdIdParser.of(session.name());
        if (s == null || osd < 0) {
            return;
        }
        Map<ShardPgId, OsdPgCreate2.CreationStamp> mine = new TreeMap<>();
        creatingByPrimary.getOrDefault(osd, Collections.emptySortedMap()).forEach((pg, c) -> {
            if (!createdPgs.contains(pg) && c.sinceEpoch() >= s.next()) {
                mine.put(map.primaryShard(pg), new OsdPgCreate2.CreationStamp(c.createdEpoch(), c.stamp()));
            }
        });
        if (!mine.isEmpty()) {
            session.send(new OsdPgCreate2(map.epoch(), mine, Map.of()));
        }
        session.sent("osd_pg_creates", map.epoch());
    }
}
