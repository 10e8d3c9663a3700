package io.spirula.common.maps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Encodes a full OSD map, which has a section for clients, a section for OSDs, and a CRC of both. Source:
 * OSDMap::encode and OSDMap::decode (osd/OSDMap.cc).
 */
final class OsdMapCodec {
    private static final int VERSION = 8;
    private static final int CLIENT_VERSION = 9;
    private static final int CLIENT_VERSION_PRIMARIES = 10;
    private static final int OSD_VERSION = 9;
    private static final int OSD_VERSION_STRETCH = 10;
    private static final int OSD_VERSION_RANGE_BLOCKLIST = 11;

    private OsdMapCodec() {}

    /** Encodes an OSD map. Returns the CRC at the end of the encoding. */
    static int encode(OsdMap map, Encoder out) {
        int start = out.size();
        out.struct(VERSION, 7, o -> {
            o.struct(clientVersion(map), 1, c -> encodeForClients(map, c));
            o.struct(osdVersion(map), 1, d -> encodeForOsds(map, d));
            o.u32(0); // The position of the CRC.
        });
        int crcAt = out.size() - 4;
        int crc = out.crc32c(start, crcAt);
        out.patchU32(crcAt, crc);
        return crc;
    }

    private static int clientVersion(OsdMap map) {
        return map.requireOsdRelease.atLeast(CephRelease.REEF) || !map.pgUpmapPrimaries.isEmpty()
                ? CLIENT_VERSION_PRIMARIES
                : CLIENT_VERSION;
    }

    private static int osdVersion(OsdMap map) {
        return !map.rangeBlocklist.isEmpty()
                ? OSD_VERSION_RANGE_BLOCKLIST
                : map.stretchMode.enabled() ? OSD_VERSION_STRETCH : OSD_VERSION;
    }

    private static void encodeForClients(OsdMap m, Encoder o) {
        o.put(Uuid.CODEC, m.fsid).u32(m.epoch).time(m.created).time(m.modified);
        o.put(OsdMapCollectionCodecs.POOLS, m.pools)
                .put(OsdMapCollectionCodecs.POOL_NAMES, m.poolNames)
                .u32(m.poolMax);
        o.u32(m.flags).u32(m.osds.length);
        column(o, m, OsdMapCollectionCodecs.NUMBER, OsdMapEntry::state);
        column(o, m, OsdMapCollectionCodecs.NUMBER, OsdMapEntry::weight);
        column(o, m, EntityAddrs.CODEC, OsdMapEntry::client);
        o.put(OsdMapCollectionCodecs.OSDS_BY_PG, m.pgTemp).put(OsdMapCollectionCodecs.OSD_BY_PG, m.primaryTemp);
        if (m.primaryAffinitySet) {
            column(o, m, OsdMapCollectionCodecs.NUMBER, OsdMapEntry::primaryAffinity);
        } else {
            o.u32(0);
        }
        o.bytes(m.crush.encoded);
        o.put(OsdMapCollectionCodecs.PROFILES, m.erasureCodeProfiles);
        o.put(OsdMapCollectionCodecs.OSDS_BY_PG, m.pgUpmap).put(OsdMapCollectionCodecs.UPMAP_ITEMS, m.pgUpmapItems);
        o.u32(m.crushVersion);
        o.put(OsdMapCollectionCodecs.SNAPS, m.newRemovedSnaps).put(OsdMapCollectionCodecs.SNAPS, m.newPurgedSnaps);
        o.time(m.lastUpChange).time(m.lastInChange);
        if (clientVersion(m) >= CLIENT_VERSION_PRIMARIES) {
            o.put(OsdMapCollectionCodecs.OSD_BY_PG, m.pgUpmapPrimaries);
        }
    }

    private static void encodeForOsds(OsdMap m, Encoder o) {
        column(o, m, EntityAddrs.CODEC, OsdMapEntry::heartbeatBack);
        column(o, m, OsdInfo.CODEC, OsdMapEntry::info);
        BlocklistAddrOrder.encode(m.blocklist, o);
        column(o, m, EntityAddrs.CODEC, OsdMapEntry::cluster);
        o.u32(m.clusterSnapshotEpoch).string(m.clusterSnapshot);
        column(o, m, Uuid.CODEC, OsdMapEntry::uuid);
        column(o, m, OsdXInfo.CODEC, OsdMapEntry::xinfo);
        column(o, m, EntityAddrs.CODEC, OsdMapEntry::heartbeatFront);
        o.f32(m.nearfullRatio).f32(m.fullRatio).f32(m.backfillfullRatio);
        o.u8(m.requireMinCompatClient.number()).u8(m.requireOsdRelease.number());
        o.put(OsdMapCollectionCodecs.SNAPS, m.removedSnapsQueue);
        o.put(OsdMapCollectionCodecs.NUMBERS, m.crushNodeFlags).put(OsdMapCollectionCodecs.NUMBERS, m.deviceClassFlags);
        int version = osdVersion(m);
        if (version >= OSD_VERSION_STRETCH) {
            o.put(StretchMode.IN_FULL_MAP, m.stretchMode);
        }
        if (version >= OSD_VERSION_RANGE_BLOCKLIST) {
            BlocklistAddrOrder.encode(m.rangeBlocklist, o);
        }
    }

    private static <T> void column(Encoder o, OsdMap m, Codec<T> codec, Function<OsdMapEntry, T> field) {
        o.u32(m.osds.length);
        for (OsdMapEntry osd : m.osds) {
            o.put(codec, field.apply(osd));
        }
    }

    static OsdMap decode(Decoder in) {
        ChecksummedStruct framed = ChecksummedStruct.read(in, VERSION);
        OsdMap m = new OsdMap();
        PerOsdVectors columns = new PerOsdVectors();
        Decoder body = new Decoder(framed.body());
        body.struct(CLIENT_VERSION_PRIMARIES, (d, v) -> decodeForClients(m, columns, d, v));
        body.struct(OSD_VERSION_RANGE_BLOCKLIST, (d, v) -> decodeForOsds(m, columns, d, v));
        framed.checkCrc(body.position(), body.i32(), "an OSD map");
        m.osds = columns.join();
        normalizeFlags(m);
        return m;
    }

    /**
     * Adjusts a decoded map's flags to its require_osd_release, as Ceph's decoder does. From luminous on, clears the
     * legacy require_* flags and sets recovery_deletes. From nautilus on, also sets pglog_hardlimit.
     */
    private static void normalizeFlags(OsdMap m) {
        if (m.requireOsdRelease.atLeast(CephRelease.LUMINOUS)) {
            m.flags &= ~OsdMapFlag.LEGACY_REQUIRE;
            m.flags |= OsdMapFlag.RECOVERY_DELETES.mask();
        }
        if (m.requireOsdRelease.atLeast(CephRelease.NAUTILUS)) {
            m.flags |= OsdMapFlag.PGLOG_HARDLIMIT.mask();
        }
    }

    private static boolean decodeForClients(OsdMap m, PerOsdVectors columns, Decoder d, int version) {
        if (version < CLIENT_VERSION) {
            throw new MalformedInput("an OSD map of version " + version + ", older than nautilus");
        }
        m.fsid = d.get(Uuid.CODEC);
        m.epoch = d.i32();
        m.created = d.time();
        m.modified = d.time();
        m.pools = d.get(OsdMapCollectionCodecs.POOLS);
        m.poolNames = d.get(OsdMapCollectionCodecs.POOL_NAMES);
        m.poolMax = d.i32();
        m.flags = d.i32();
        columns.count = d.i32();
        columns.state = columns.of(d, OsdMapCollectionCodecs.NUMBER);
        columns.weight = columns.of(d, OsdMapCollectionCodecs.NUMBER);
        columns.client = columns.of(d, EntityAddrs.CODEC);
        m.pgTemp = d.get(OsdMapCollectionCodecs.OSDS_BY_PG);
        m.primaryTemp = d.get(OsdMapCollectionCodecs.OSD_BY_PG);
        List<Integer> affinity = d.get(OsdMapCollectionCodecs.OSDS);
        m.primaryAffinitySet = !affinity.isEmpty();
        columns.affinity = affinity;
        m.crush = EncodedCrush.of(d.bytes().compact());
        m.erasureCodeProfiles = d.get(OsdMapCollectionCodecs.PROFILES);
        m.pgUpmap = d.get(OsdMapCollectionCodecs.OSDS_BY_PG);
        m.pgUpmapItems = d.get(OsdMapCollectionCodecs.UPMAP_ITEMS);
        m.crushVersion = d.i32();
        m.newRemovedSnaps = d.get(OsdMapCollectionCodecs.SNAPS);
        m.newPurgedSnaps = d.get(OsdMapCollectionCodecs.SNAPS);
        m.lastUpChange = d.time();
        m.lastInChange = d.time();
        if (version >= CLIENT_VERSION_PRIMARIES) {
            m.pgUpmapPrimaries = d.get(OsdMapCollectionCodecs.OSD_BY_PG);
        }
        if (d.skipUnknownFields()) {
            m.unknownFields = "fields of version " + version + " of the OSD map's encoding";
        }
        return true;
    }

    private static boolean decodeForOsds(OsdMap m, PerOsdVectors columns, Decoder d, int version) {
        if (version < OSD_VERSION) {
            throw new MalformedInput("an OSD map's section for OSDs of version " + version + ", older than octopus");
        }
        columns.back = columns.of(d, EntityAddrs.CODEC);
        columns.info = columns.of(d, OsdInfo.CODEC);
        m.blocklist = BlocklistAddrOrder.decode(d);
        columns.cluster = columns.of(d, EntityAddrs.CODEC);
        m.clusterSnapshotEpoch = d.i32();
        m.clusterSnapshot = d.string();
        columns.uuid = columns.of(d, Uuid.CODEC);
        columns.xinfo = columns.of(d, OsdXInfo.CODEC);
        columns.front = columns.of(d, EntityAddrs.CODEC);
        m.nearfullRatio = d.f32();
        m.fullRatio = d.f32();
        m.backfillfullRatio = d.f32();
        m.requireMinCompatClient = CephRelease.of(d.u8());
        m.requireOsdRelease = CephRelease.of(d.u8());
        m.removedSnapsQueue = d.get(OsdMapCollectionCodecs.SNAPS);
        m.crushNodeFlags = d.get(OsdMapCollectionCodecs.NUMBERS);
        m.deviceClassFlags = d.get(OsdMapCollectionCodecs.NUMBERS);
        if (version >= OSD_VERSION_STRETCH) {
            m.stretchMode = d.get(StretchMode.IN_FULL_MAP);
        }
        if (version >= OSD_VERSION_RANGE_BLOCKLIST) {
            m.rangeBlocklist = BlocklistAddrOrder.decode(d);
        }
        return true;
    }

    /**
     * The per-OSD vectors of an encoded OSD map, before they are combined into one {@link OsdMapEntry} for each OSD.
     */
    private static final class PerOsdVectors {
        int count;
        List<Integer> state = List.of();
        List<Integer> weight = List.of();
        List<Integer> affinity = List.of();
        List<EntityAddrs> client = List.of();
        List<EntityAddrs> cluster = List.of();
        List<EntityAddrs> back = List.of();
        List<EntityAddrs> front = List.of();
        List<OsdInfo> info = List.of();
        List<OsdXInfo> xinfo = List.of();
        List<Uuid> uuid = List.of();

        <T> List<T> of(Decoder d, Codec<T> codec) {
            List<T> column = d.list(4, e -> e.get(codec));
            if (column.size() != count) {
                throw new MalformedInput("a vector of " + column.size() + " elements for " + count + " OSDs");
            }
            return column;
        }

        OsdMapEntry[] join() {
            if (!affinity.isEmpty() && affinity.size() != count) {
                throw new MalformedInput("primary affinities for " + affinity.size() + " of " + count + " OSDs");
            }
            OsdMapEntry[] osds = new OsdMapEntry[count];
            Arrays.setAll(
                    osds,
                    i -> new OsdMapEntry(
                            state.get(i),
                            weight.get(i),
                            affinity.isEmpty() ? OsdMapEntry.DEFAULT_AFFINITY : affinity.get(i),
                            client.get(i),
                            cluster.get(i),
                            back.get(i),
                            front.get(i),
                            info.get(i),
                            xinfo.get(i),
                            uuid.get(i)));
            return osds;
        }
    }

    /** An encoded full or incremental OSD map, split into header and body. The body contains a CRC that covers both. */
    record ChecksummedStruct(Bytes header, Bytes body) {
        static ChecksummedStruct read(Decoder in, int supported) {
            int version = in.u8();
            int compat = in.u8();
            if (compat > supported || version < supported) {
                throw new MalformedInput("an OSD map of version " + version + ", compatible with " + compat + ", where "
                        + supported + " is known");
            }
            Bytes body = in.bytes();
            Encoder header = new Encoder(6);
            header.u8(version).u8(compat).u32(body.size());
            return new ChecksummedStruct(header.toBytes(), body);
        }

        /** Checks the CRC of the structure, which covers all bytes except the CRC's own four at {@code crcAt}. */
        void checkCrc(int crcAt, int expected, String what) {
            int crc = body.slice(0, crcAt).crc32c(header.crc32c(-1));
            crc = body.slice(crcAt + 4, body.size() - crcAt - 4).crc32c(crc);
            if (crc != expected) {
                throw new MalformedInput(what + " has the CRC " + Integer.toHexString(expected) + ", its bytes give "
                        + Integer.toHexString(crc));
            }
        }
    }
}
