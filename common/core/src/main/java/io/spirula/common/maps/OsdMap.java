package io.spirula.common.maps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.format.Formatter;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import io.spirula.crush.CrushFeatures;
import io.spirula.crush.CrushMap;
import io.spirula.crush.RulePlacementVerifier;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The OSD map of one epoch: the OSDs with their states, the pools, and the CRUSH map that places the pools' data on
 * OSDs. Immutable. {@link #apply} returns the map of the next epoch. Ceph: OSDMap.
 */
public final class OsdMap extends OsdMapFields {
    /** Encodes and decodes full maps. Decoding verifies the CRC that a map contains. */
    public static final Codec<OsdMap> CODEC = Codec.of((map, out) -> OsdMapCodec.encode(map, out), OsdMapCodec::decode);

    private volatile @Nullable PgMapping mapping;
    /** The CRC of the encoded map, or 0 until the map has been encoded. */
    private volatile int crc;

    private volatile @Nullable OsdCounts counts;

    private record OsdCounts(int existing, int up, int in) {}

    OsdMap() {}

    @Override
    OsdMap copy() {
        OsdMap copy = super.copy();
        copy.mapping = null;
        copy.crc = 0;
        copy.counts = null;
        return copy;
    }

    /** Returns a map with epoch 0 and without contents, to which a cluster's first incremental is applied. */
    public static OsdMap empty(Uuid fsid) {
        return builder().fsid(fsid).build();
    }

    public static Builder builder() {
        return new Builder(new OsdMap());
    }

    public Builder toBuilder() {
        return new Builder(copy());
    }

    /**
     * Returns the map of the next epoch.
     *
     * @throws IllegalArgumentException if {@code inc} does not follow this map
     * @throws io.spirula.common.encoding.MalformedInput if {@code inc} contradicts this map
     */
    public OsdMap apply(OsdMapIncremental inc) {
        return IncrementalApplier.apply(this, inc);
    }

    public Bytes encoded() {
        Encoder out = new Encoder(4096);
        crc = OsdMapCodec.encode(this, out);
        return out.toBytes();
    }

    /** Returns the CRC at the end of the encoded map. It costs nothing after {@link #encoded}. */
    public int crc() {
        return crc != 0 ? crc : OsdMapCodec.encode(this, new Encoder(4096));
    }

    // ---- OSDs

    /** Returns the number of entries for OSDs: the highest possible OSD id plus one. */
    public int maxOsd() {
        return osds.length;
    }

    /** Returns the entries of all OSDs in the order of their ids. */
    public List<OsdMapEntry> osds() {
        return Collections.unmodifiableList(Arrays.asList(osds));
    }

    /** Returns the entry of an OSD, or {@link OsdMapEntry#NONE} if the id is out of range. */
    public OsdMapEntry osd(int number) {
        return number >= 0 && number < osds.length ? osds[number] : OsdMapEntry.NONE;
    }

    public boolean exists(int osd) {
        return osd(osd).exists();
    }

    public boolean isUp(int osd) {
        return osd(osd).isUp();
    }

    public boolean isDown(int osd) {
        return !isUp(osd);
    }

    public boolean isIn(int osd) {
        return osd(osd).isIn();
    }

    public int numOsds() {
        return counts().existing;
    }

    public int numUpOsds() {
        return counts().up;
    }

    public int numInOsds() {
        return counts().in;
    }

    private OsdCounts counts() {
        OsdCounts known = counts;
        if (known == null) {
            known = new OsdCounts(count(OsdMapEntry::exists), count(OsdMapEntry::isUp), count(OsdMapEntry::isIn));
            counts = known;
        }
        return known;
    }

    private int count(Predicate<OsdMapEntry> counted) {
        return (int) Arrays.stream(osds).filter(counted).count();
    }

    // ---- pools

    public @Nullable PgPool pool(long id) {
        return pools.get(id);
    }

    public @Nullable String poolName(long id) {
        return poolNames.get(id);
    }

    /** Returns the id of the pool with a name, or -1 if there is none. */
    public long poolId(String name) {
        for (var e : poolNames.entrySet()) {
            if (e.getValue().equals(name)) {
                return e.getKey();
            }
        }
        return -1;
    }

    // ---- placement

    /**
     * Returns the up set and the acting set of a placement group, or {@link UpActing#NOWHERE} if its pool does not
     * exist. Also accepts a raw placement group, whose seed is an object's whole hash.
     */
    public UpActing pgToUpActing(PgId pg) {
        return mapping().of(pg);
    }

    /**
     * Returns the PG id with the shard of the acting primary, as requests to the primary address it. A PG of a
     * replicated pool has no shard.
     */
    public ShardPgId primaryShard(PgId pg) {
        PgPool pool = pool(pg.pool());
        if (pool == null || !pool.isErasure()) {
            return new ShardPgId(pg, ShardPgId.NO_SHARD);
        }
        UpActing members = pgToUpActing(pg);
        List<Integer> acting = members.acting();
        if (pgTemp.containsKey(pg)) { // An OSD may have several shards, of which not all can be primaries.
            for (int shard : pool.shardsOfPgTemp(acting.size())) {
                if (acting.get(shard) == members.actingPrimary()) {
                    return new ShardPgId(pg, shard);
                }
            }
        }
        return new ShardPgId(pg, acting.indexOf(members.actingPrimary()));
    }

    /**
     * Returns the id of a pool's CRUSH rule, or -1 if there is none. Since quincy, Ceph ignores a rule's min_size and
     * max_size.
     */
    int ruleOf(PgPool pool) {
        if (requireOsdRelease.atLeast(CephRelease.QUINCY)) {
            return crushMap().rule(pool.crushRule()) == null ? -1 : pool.crushRule();
        }
        return crushMap().findRule(pool.crushRule(), pool.type(), pool.size());
    }

    /**
     * Checks whether a pool's placement may depend on a feature of a newer Ceph release, which would make the results
     * of {@link #pgToUpActing} wrong. Returns a description of the feature, such as "the step 17 in CRUSH rule 2", or
     * null if there is none.
     */
    public @Nullable String unknownPlacementFeature(PgPool pool) {
        String unknown = unknownFields != null ? unknownFields : pool.unknownPlacementFeature();
        int rule = ruleOf(pool);
        return unknown != null ? unknown : CrushFeatures.unknown(crushMap(), rule < 0 ? pool.crushRule() : rule);
    }

    /** Returns the OSDs that CRUSH chooses for a placement group, before upmaps and temporary mappings. */
    public List<Integer> pgToRawOsds(PgId pg) {
        return mapping().raw(pg);
    }

    /**
     * Returns the constraints that a pool's CRUSH rule imposes on the pool's upmaps, or null if the pool has no rule.
     */
    public @Nullable RulePlacementVerifier ruleConstraints(PgPool pool) {
        int rule = ruleOf(pool);
        return rule < 0 ? null : RulePlacementVerifier.of(crushMap(), rule, pool.size());
    }

    /**
     * Returns the mappings of all placement groups of a pool in the order of their seeds. The list is empty if there is
     * no such pool.
     */
    public List<UpActing> poolToUpActing(long poolId) {
        PgPool pool = pool(poolId);
        List<UpActing> all = new ArrayList<>();
        for (int i = 0; pool != null && i < pool.pgNum(); i++) {
            all.add(pgToUpActing(new PgId(poolId, i)));
        }
        return all;
    }

    /**
     * Returns an object's raw placement group, whose seed is the object's whole hash.
     *
     * @throws IllegalArgumentException if there is no such pool
     */
    public PgId objectToRawPg(long poolId, Bytes namespace, Bytes key, Bytes name) {
        return new PgId(poolId, existing(poolId).hashKey(key.isEmpty() ? name : key, namespace));
    }

    /**
     * Returns an object's placement group. {@code key} is its locator key, or empty.
     *
     * @throws IllegalArgumentException if there is no such pool
     */
    public PgId objectToPg(long poolId, Bytes namespace, Bytes key, Bytes name) {
        return rawPgToPg(objectToRawPg(poolId, namespace, key, name));
    }

    /**
     * Returns the placement group that a raw placement group belongs to.
     *
     * @throws IllegalArgumentException if there is no such pool
     */
    public PgId rawPgToPg(PgId raw) {
        return new PgId(raw.pool(), existing(raw.pool()).pgOf(raw.seed()));
    }

    private PgPool existing(long poolId) {
        PgPool pool = pool(poolId);
        if (pool == null) {
            throw new IllegalArgumentException("no pool " + poolId);
        }
        return pool;
    }

    private PgMapping mapping() {
        PgMapping m = mapping;
        if (m == null) {
            m = new PgMapping(this);
            mapping = m;
        }
        return m;
    }

    /**
     * Returns how much raw space a pool needs for each byte of data: its number of replicas, or of shards for each data
     * shard. Ceph: pool_raw_used_rate, which does not count the local parities of lrc.
     */
    public double rawUsedRate(PgPool pool) {
        return (double) pool.size() / dataShards(pool);
    }

    /** Returns the erasure code profile of a pool, which is empty for a replicated pool. */
    public Map<String, String> erasureCodeProfile(PgPool pool) {
        return erasureCodeProfiles().getOrDefault(pool.erasureCodeProfile(), Collections.emptyNavigableMap());
    }

    /** Returns the number of shards over which a pool spreads an object's data: k, or 1 if the pool is replicated. */
    public int dataShards(PgPool pool) {
        if (!pool.isErasure()) {
            return 1;
        }
        Map<String, String> profile = erasureCodeProfile(pool);
        // A profile of lrc's layers has no k.
        long mapped = profile.getOrDefault("mapping", "")
                .chars()
                .filter(c -> c == 'D')
                .count();
        try {
            String k = profile.getOrDefault("k", "1").strip();
            return mapped > 0 ? (int) mapped : Math.max(1, Integer.parseInt(k));
        } catch (NumberFormatException e) {
            return 1; // The monitors accept no such profile, but a map may come from a file.
        }
    }

    // ---- flags

    public boolean has(OsdMapFlag flag) {
        return flag.in(flags);
    }

    /** Returns the oldest release whose clients can use this map. */
    public CephRelease minCompatClient() {
        return minCompatClient(crushMap());
    }

    /** Returns the oldest release whose clients can use this map after a change of its CRUSH map. */
    public CephRelease minCompatClient(CrushMap changed) {
        return RequiredClientFeatures.oldest(this, changed);
    }

    /** Returns the feature bits that daemons require of their peers because of this map, beyond those of msgr2.1. */
    public long requiredFeatures() {
        return CrushFeatures.requiresMsr(crushMap()) ? CrushFeatures.MSR : 0;
    }

    // ---- texts

    /** Writes the map into the formatter's current object, as {@code ceph osd dump --format json} does. */
    public void dump(Formatter f) {
        dump(f, pool -> {});
    }

    /**
     * Writes the map as {@code ceph osd dump --format json} does, with extra fields for each pool.
     *
     * @param morePerPool writes the extra fields of the pool whose id it is given
     */
    public void dump(Formatter f, LongConsumer morePerPool) {
        new OsdMapDump(this, f).all(morePerPool);
    }

    /** Returns the text of {@code ceph osd dump}. */
    public String print() {
        return OsdMapPrinter.print(this);
    }

    /** Returns the line of one OSD in the output of {@code ceph osd dump}. */
    public String printOsd(int osd) {
        return OsdMapPrinter.osd(osd, osd(osd));
    }

    /** Writes one OSD as an {@code osd_info} object, as in {@code ceph osd dump --format json}. */
    public void dumpOsd(int osd, Formatter f) {
        f.object("osd_info", () -> new OsdMapDump(this, f).osd(osd));
    }

    /** Returns the text of {@code ceph osd pool ls detail}. */
    public String printPools() {
        return OsdMapPrinter.pools(this);
    }

    /**
     * Returns whether the blocklist contains a client instance, its whole host, or a network that contains the host.
     */
    public boolean isBlocklisted(EntityAddr addr) {
        if (addr.host().isEmpty() || blocklist.isEmpty() && rangeBlocklist.isEmpty()) {
            return false;
        }
        EntityAddr instance = addr.withKind(EntityAddr.Kind.ANY);
        return blocklist.containsKey(instance)
                || blocklist.containsKey(instance.withPort(0).withNonce(0))
                || rangeBlocklist.keySet().stream().anyMatch(network -> BlocklistAddrOrder.contains(network, addr));
    }

    /**
     * Returns whether a client is blocklisted, either at the address that it claims or at the IP address that its
     * socket connects from.
     */
    public boolean isBlocklisted(EntityAddr stated, EntityAddr socket) {
        return isBlocklisted(stated)
                || !socket.host().equals(stated.host())
                        && isBlocklisted(new EntityAddr(stated.kind(), stated.nonce(), socket.host(), stated.port()));
    }

    public boolean isBlocklisted(EntityAddrs addrs) {
        return addrs.list().stream().anyMatch(this::isBlocklisted);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof OsdMap m && epoch == m.epoch && encoded().equals(m.encoded());
    }

    @Override
    public int hashCode() {
        return 31 * fsid.hashCode() + epoch;
    }

    @Override
    public String toString() {
        return "osdmap e" + Integer.toUnsignedString(epoch);
    }

    /**
     * Builds an OSD map without incrementals: a cluster's first map, or one for a test. The caller must not change
     * collections after passing them to a builder.
     */
    public static final class Builder {
        private final OsdMap map;

        private Builder(OsdMap map) {
            this.map = map;
        }

        public OsdMap build() {
            return map.copy();
        }

        /** Sets the entries of all OSDs in the order of their ids. */
        public Builder osds(List<OsdMapEntry> rows) {
            map.osds = rows.toArray(OsdMapEntry[]::new);
            return this;
        }

        public Builder fsid(Uuid value) {
            map.fsid = value;
            return this;
        }

        public Builder epoch(int value) {
            map.epoch = value;
            return this;
        }

        public Builder created(Instant value) {
            map.created = value;
            return this;
        }

        public Builder modified(Instant value) {
            map.modified = value;
            return this;
        }

        public Builder pools(NavigableMap<Long, PgPool> value) {
            map.pools = value;
            return this;
        }

        public Builder poolNames(NavigableMap<Long, String> value) {
            map.poolNames = value;
            return this;
        }

        public Builder poolMax(int value) {
            map.poolMax = value;
            return this;
        }

        public Builder flags(int value) {
            map.flags = value;
            return this;
        }

        public Builder pgTemp(NavigableMap<PgId, List<Integer>> value) {
            map.pgTemp = value;
            return this;
        }

        public Builder primaryTemp(NavigableMap<PgId, Integer> value) {
            map.primaryTemp = value;
            return this;
        }

        /**
         * Sets the CRUSH map.
         *
         * @throws io.spirula.common.encoding.MalformedInput if it cannot be decoded
         */
        public Builder crush(Bytes encoded) {
            map.crush = EncodedCrush.of(encoded);
            return this;
        }

        public Builder crush(CrushMap value) {
            map.crush = EncodedCrush.of(value);
            return this;
        }

        public Builder erasureCodeProfiles(NavigableMap<String, NavigableMap<String, String>> value) {
            map.erasureCodeProfiles = value;
            return this;
        }

        public Builder pgUpmap(NavigableMap<PgId, List<Integer>> value) {
            map.pgUpmap = value;
            return this;
        }

        public Builder pgUpmapItems(NavigableMap<PgId, List<UpmapItem>> value) {
            map.pgUpmapItems = value;
            return this;
        }

        public Builder crushVersion(int value) {
            map.crushVersion = value;
            return this;
        }

        public Builder blocklist(NavigableMap<EntityAddr, Instant> value) {
            map.blocklist = BlocklistAddrOrder.sorted(value);
            return this;
        }

        public Builder nearfullRatio(float value) {
            map.nearfullRatio = value;
            return this;
        }

        public Builder fullRatio(float value) {
            map.fullRatio = value;
            return this;
        }

        public Builder backfillfullRatio(float value) {
            map.backfillfullRatio = value;
            return this;
        }

        public Builder requireMinCompatClient(CephRelease value) {
            map.requireMinCompatClient = value;
            return this;
        }

        public Builder requireOsdRelease(CephRelease value) {
            map.requireOsdRelease = value;
            return this;
        }

        public Builder removedSnapsQueue(NavigableMap<Long, IntervalSet> value) {
            map.removedSnapsQueue = value;
            return this;
        }

        public Builder crushNodeFlags(NavigableMap<Integer, Integer> value) {
            map.crushNodeFlags = value;
            return this;
        }

        public Builder deviceClassFlags(NavigableMap<Integer, Integer> value) {
            map.deviceClassFlags = value;
            return this;
        }
    }
}
