package io.spirula.common.maps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Uuid;

/** Encodes an incremental OSD map. Source: OSDMap::Incremental::encode and decode (osd/OSDMap.cc). */
final class OsdMapIncrementalCodec {
    private static final int VERSION = 8;
    private static final int CLIENT_VERSION = 8;
    private static final int CLIENT_VERSION_PRIMARIES = 9;
    private static final int OSD_VERSION = 9;
    private static final int OSD_VERSION_STRETCH = 10;
    private static final int OSD_VERSION_RANGE_BLOCKLIST = 11;

    private OsdMapIncrementalCodec() {}

    static void encode(OsdMapIncremental inc, Encoder out) {
        int start = out.size();
        out.struct(VERSION, 7, o -> {
            o.struct(clientVersion(inc), 1, c -> encodeForClients(inc, c));
            o.struct(osdVersion(inc), 1, d -> encodeForOsds(inc, d));
            o.u32(0); // The position of the CRC.
            o.u32(inc.fullCrc);
        });
        int crcAt = out.size() - 8;
        Bytes tail = new Encoder(4).u32(inc.fullCrc).toBytes();
        out.patchU32(crcAt, tail.crc32c(out.crc32c(start, crcAt)));
    }

    private static int clientVersion(OsdMapIncremental inc) {
        return inc.newPgUpmapPrimaries.isEmpty() && inc.oldPgUpmapPrimaries.isEmpty()
                ? CLIENT_VERSION
                : CLIENT_VERSION_PRIMARIES;
    }

    private static int osdVersion(OsdMapIncremental inc) {
        return !inc.newRangeBlocklist.isEmpty() || !inc.oldRangeBlocklist.isEmpty()
                ? OSD_VERSION_RANGE_BLOCKLIST
                : inc.newStretchMode != null ? OSD_VERSION_STRETCH : OSD_VERSION;
    }

    private static void encodeForClients(OsdMapIncremental i, Encoder o) {
        o.put(Uuid.CODEC, i.fsid).u32(i.epoch).time(i.modified);
        o.u64(i.newPoolMax).u32(i.newFlags);
        o.bytes(i.fullMap).bytes(i.crush);
        o.u32(i.newMaxOsd);
        o.put(OsdMapCollectionCodecs.POOLS, i.newPools).put(OsdMapCollectionCodecs.POOL_NAMES, i.newPoolNames);
        o.list(i.oldPools, (p, e) -> e.u64(p));
        o.put(OsdMapCollectionCodecs.ADDRS, i.newUpClient);
        o.put(OsdMapCollectionCodecs.NUMBERS, i.newState).put(OsdMapCollectionCodecs.NUMBERS, i.newWeight);
        o.put(OsdMapCollectionCodecs.OSDS_BY_PG, i.newPgTemp).put(OsdMapCollectionCodecs.OSD_BY_PG, i.newPrimaryTemp);
        o.put(OsdMapCollectionCodecs.NUMBERS, i.newPrimaryAffinity);
        o.put(OsdMapCollectionCodecs.PROFILES, i.newErasureCodeProfiles);
        o.list(i.oldErasureCodeProfiles, (s, e) -> e.string(s));
        o.put(OsdMapCollectionCodecs.OSDS_BY_PG, i.newPgUpmap).put(OsdMapCollectionCodecs.PGS, i.oldPgUpmap);
        o.put(OsdMapCollectionCodecs.UPMAP_ITEMS, i.newPgUpmapItems).put(OsdMapCollectionCodecs.PGS, i.oldPgUpmapItems);
        o.put(OsdMapCollectionCodecs.SNAPS, i.newRemovedSnaps).put(OsdMapCollectionCodecs.SNAPS, i.newPurgedSnaps);
        o.time(i.newLastUpChange).time(i.newLastInChange);
        if (clientVersion(i) >= CLIENT_VERSION_PRIMARIES) {
            o.put(OsdMapCollectionCodecs.OSD_BY_PG, i.newPgUpmapPrimaries)
                    .put(OsdMapCollectionCodecs.PGS, i.oldPgUpmapPrimaries);
        }
    }

    private static void encodeForOsds(OsdMapIncremental i, Encoder o) {
        o.put(OsdMapCollectionCodecs.ADDRS, i.newHbBackUp);
        o.put(OsdMapCollectionCodecs.NUMBERS, i.newUpThru)
                .put(OsdMapCollectionCodecs.INTERVALS, i.newLastCleanInterval);
        o.put(OsdMapCollectionCodecs.NUMBERS, i.newLost);
        BlocklistAddrOrder.encode(i.newBlocklist, o);
        o.list(i.oldBlocklist, (a, e) -> e.put(EntityAddr.CODEC, a));
        o.put(OsdMapCollectionCodecs.ADDRS, i.newUpCluster);
        o.string(i.clusterSnapshot);
        o.put(OsdMapCollectionCodecs.UUIDS, i.newUuid).put(OsdMapCollectionCodecs.XINFOS, i.newXinfo);
        o.put(OsdMapCollectionCodecs.ADDRS, i.newHbFrontUp);
        o.u64(i.encodeFeatures);
        o.f32(i.newNearfullRatio).f32(i.newFullRatio).f32(i.newBackfillfullRatio);
        o.u8(i.newRequireMinCompatClient.number()).u8(i.newRequireOsdRelease.number());
        o.put(OsdMapCollectionCodecs.NUMBERS, i.newCrushNodeFlags)
                .put(OsdMapCollectionCodecs.NUMBERS, i.newDeviceClassFlags);
        int version = osdVersion(i);
        if (version >= OSD_VERSION_STRETCH) {
            o.bool(i.newStretchMode != null);
            o.put(StretchMode.IN_INCREMENTAL, i.newStretchMode == null ? StretchMode.OFF : i.newStretchMode);
        }
        if (version >= OSD_VERSION_RANGE_BLOCKLIST) {
            BlocklistAddrOrder.encode(i.newRangeBlocklist, o);
            o.list(i.oldRangeBlocklist, (a, e) -> e.put(EntityAddr.CODEC, a));
        }
    }

    static OsdMapIncremental decode(Decoder in) {
        OsdMapCodec.ChecksummedStruct framed = OsdMapCodec.ChecksummedStruct.read(in, VERSION);
        OsdMapIncremental i = new OsdMapIncremental();
        Decoder body = new Decoder(framed.body());
        body.struct(CLIENT_VERSION_PRIMARIES, (d, v) -> decodeForClients(i, d, v));
        body.struct(OSD_VERSION_RANGE_BLOCKLIST, (d, v) -> decodeForOsds(i, d, v));
        int crcAt = body.position();
        int crc = body.i32();
        i.fullCrc = body.i32();
        framed.checkCrc(crcAt, crc, "an incremental OSD map");
        return i;
    }

    private static boolean decodeForClients(OsdMapIncremental i, Decoder d, int version) {
        if (version < CLIENT_VERSION) {
            throw new MalformedInput("an incremental OSD map of version " + version + ", older than nautilus");
        }
        i.fsid = d.get(Uuid.CODEC);
        i.epoch = d.i32();
        i.modified = d.time();
        i.newPoolMax = d.u64();
        i.newFlags = d.i32();
        i.fullMap = d.bytes().compact();
        i.crush = d.bytes().compact();
        i.newMaxOsd = d.i32();
        i.newPools = d.get(OsdMapCollectionCodecs.POOLS);
        i.newPoolNames = d.get(OsdMapCollectionCodecs.POOL_NAMES);
        i.oldPools = SortedCollections.set(d, 8, Decoder::u64);
        i.newUpClient = d.get(OsdMapCollectionCodecs.ADDRS);
        i.newState = d.get(OsdMapCollectionCodecs.NUMBERS);
        i.newWeight = d.get(OsdMapCollectionCodecs.NUMBERS);
        i.newPgTemp = d.get(OsdMapCollectionCodecs.OSDS_BY_PG);
        i.newPrimaryTemp = d.get(OsdMapCollectionCodecs.OSD_BY_PG);
        i.newPrimaryAffinity = d.get(OsdMapCollectionCodecs.NUMBERS);
        i.newErasureCodeProfiles = d.get(OsdMapCollectionCodecs.PROFILES);
        i.oldErasureCodeProfiles = d.list(4, Decoder::string);
        i.newPgUpmap = d.get(OsdMapCollectionCodecs.OSDS_BY_PG);
        i.oldPgUpmap = d.get(OsdMapCollectionCodecs.PGS);
        i.newPgUpmapItems = d.get(OsdMapCollectionCodecs.UPMAP_ITEMS);
        i.oldPgUpmapItems = d.get(OsdMapCollectionCodecs.PGS);
        i.newRemovedSnaps = d.get(OsdMapCollectionCodecs.SNAPS);
        i.newPurgedSnaps = d.get(OsdMapCollectionCodecs.SNAPS);
        i.newLastUpChange = d.time();
        i.newLastInChange = d.time();
        if (version >= CLIENT_VERSION_PRIMARIES) {
            i.newPgUpmapPrimaries = d.get(OsdMapCollectionCodecs.OSD_BY_PG);
            i.oldPgUpmapPrimaries = d.get(OsdMapCollectionCodecs.PGS);
        }
        if (d.skipUnknownFields()) {
            i.unknownFields = "fields of version " + version + " of the incremental OSD map's encoding";
        }
        return true;
    }

    private static boolean decodeForOsds(OsdMapIncremental i, Decoder d, int version) {
        if (version < OSD_VERSION) {
            throw new MalformedInput(
                    "an incremental OSD map's section for OSDs of version " + version + ", older than octopus");
        }
        i.newHbBackUp = d.get(OsdMapCollectionCodecs.ADDRS);
        i.newUpThru = d.get(OsdMapCollectionCodecs.NUMBERS);
        i.newLastCleanInterval = d.get(OsdMapCollectionCodecs.INTERVALS);
        i.newLost = d.get(OsdMapCollectionCodecs.NUMBERS);
        i.newBlocklist = BlocklistAddrOrder.decode(d);
        i.oldBlocklist = d.list(11, e -> e.get(EntityAddr.CODEC));
        i.newUpCluster = d.get(OsdMapCollectionCodecs.ADDRS);
        i.clusterSnapshot = d.string();
        i.newUuid = d.get(OsdMapCollectionCodecs.UUIDS);
        i.newXinfo = d.get(OsdMapCollectionCodecs.XINFOS);
        i.newHbFrontUp = d.get(OsdMapCollectionCodecs.ADDRS);
        i.encodeFeatures = d.u64();
        i.newNearfullRatio = d.f32();
        i.newFullRatio = d.f32();
        i.newBackfillfullRatio = d.f32();
        i.newRequireMinCompatClient = CephRelease.of(d.u8());
        i.newRequireOsdRelease = CephRelease.of(d.u8());
        i.newCrushNodeFlags = d.get(OsdMapCollectionCodecs.NUMBERS);
        i.newDeviceClassFlags = d.get(OsdMapCollectionCodecs.NUMBERS);
        if (version >= OSD_VERSION_STRETCH) {
            boolean changes = d.bool();
            StretchMode mode = d.get(StretchMode.IN_INCREMENTAL);
            i.newStretchMode = changes ? mode : null;
        }
        if (version >= OSD_VERSION_RANGE_BLOCKLIST) {
            i.newRangeBlocklist = BlocklistAddrOrder.decode(d);
            i.oldRangeBlocklist = d.list(11, e -> e.get(EntityAddr.CODEC));
        }
        return true;
    }
}
