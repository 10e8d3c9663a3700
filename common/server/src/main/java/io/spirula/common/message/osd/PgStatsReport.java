package io.spirula.common.message.osd;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An OSD's statistics for the manager: of the OSD itself, of the placement groups whose primary it is, and of its space
 * by pool. Ceph: MPGStats.
 */
public record PgStatsReport(
        long version,
        Uuid fsid,
        OsdStat osdStat,
        Map<PgId, PgStats> pgStats,
        int epoch,
        Map<Long, StoreStatfs> poolStats)
        implements Message {
    public static final MessageType<PgStatsReport> TYPE =
            new MessageType<>(87, "MPGStats", 2, 1, PgStatsReport::encode, PgStatsReport::decode);

    public PgStatsReport {
        pgStats = Collections.unmodifiableMap(new LinkedHashMap<>(pgStats));
        poolStats = Collections.unmodifiableMap(new LinkedHashMap<>(poolStats));
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.put(Uuid.CODEC, fsid)
                .put(OsdStat.CODEC, osdStat)
                .map(pgStats, (k, o) -> o.put(PgId.CODEC, k), (v, o) -> o.put(PgStats.CODEC, v))
                .u32(epoch)
                .u64(0)
                .map(poolStats, (k, o) -> o.u64(k), (v, o) -> o.put(StoreStatfs.CODEC, v));
    }

    private static PgStatsReport decode(Payload.PayloadDecoder in) {
        long version = PaxosServiceHeader.decode(in);
        Uuid fsid = in.get(Uuid.CODEC);
        OsdStat osdStat = in.get(OsdStat.CODEC);
        Map<PgId, PgStats> pgStats = in.map(d -> d.get(PgId.CODEC), d -> d.get(PgStats.CODEC));
        int epoch = in.i32();
        in.skip(8);
        Map<Long, StoreStatfs> poolStats = in.map(Decoder::u64, d -> d.get(StoreStatfs.CODEC));
        return new PgStatsReport(version, fsid, osdStat, pgStats, epoch, poolStats);
    }
}
