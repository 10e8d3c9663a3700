package io.spirula.common.message.osd;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EntityAddrs;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** An OSD's request to be marked up. {@code ceph osd metadata} shows the metadata. Ceph: MOSDBoot. */
public record OsdBoot(
        long version,
        OsdSuperblock superblock,
        EntityAddrs heartbeatBackAddrs,
        EntityAddrs clusterAddrs,
        int bootEpoch,
        EntityAddrs heartbeatFrontAddrs,
        Map<String, String> metadata,
        long features)
        implements Message {
    /** The key in the metadata of the newest epoch before the store's first boot. Release 0.1.0 sends none. */
    public static final String STORE_EPOCH = "store_epoch";

    public static final MessageType<OsdBoot> TYPE =
            new MessageType<>(71, "MOSDBoot", 7, 7, OsdBoot::encode, OsdBoot::decode);

    public OsdBoot {
        metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.put(OsdSuperblock.CODEC, superblock)
                .put(EntityAddrs.CODEC, heartbeatBackAddrs)
                .put(EntityAddrs.CODEC, clusterAddrs)
                .u32(bootEpoch)
                .put(EntityAddrs.CODEC, heartbeatFrontAddrs)
                .map(metadata, (k, o) -> o.string(k), (v, o) -> o.string(v))
                .u64(features);
    }

    private static OsdBoot decode(Payload.PayloadDecoder in) {
        return new OsdBoot(
                PaxosServiceHeader.decode(in),
                in.get(OsdSuperblock.CODEC),
                in.get(EntityAddrs.CODEC),
                in.get(EntityAddrs.CODEC),
                in.i32(),
                in.get(EntityAddrs.CODEC),
                in.map(Decoder::string, Decoder::string),
                in.u64());
    }
}
