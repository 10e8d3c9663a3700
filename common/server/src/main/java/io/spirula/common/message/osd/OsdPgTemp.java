package io.spirula.common.message.osd;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.PaxosServiceHeader;
import io.spirula.common.message.Payload;
import io.spirula.common.types.PgId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An OSD's request for {@code pg_temp} mappings (temporary acting sets); an empty list removes a PG's mapping. Ceph:
 * MOSDPGTemp.
 */
public record OsdPgTemp(long version, int epoch, Map<PgId, List<Integer>> pgTemp, boolean forced) implements Message {
    public static final MessageType<OsdPgTemp> TYPE =
            new MessageType<>(78, "MOSDPGTemp", 2, 1, OsdPgTemp::encode, OsdPgTemp::decode);

    public OsdPgTemp {
        pgTemp = Collections.unmodifiableMap(new LinkedHashMap<>(pgTemp));
    }

    private void encode(Payload.PayloadEncoder out) {
        PaxosServiceHeader.encode(version, out);
        out.u32(epoch)
                .map(pgTemp, (k, o) -> o.put(PgId.CODEC, k), (v, o) -> o.list(v, (i, l) -> l.u32(i)))
                .bool(forced);
    }

    private static OsdPgTemp decode(Payload.PayloadDecoder in) {
        return new OsdPgTemp(
                PaxosServiceHeader.decode(in),
                in.i32(),
                in.map(d -> d.get(PgId.CODEC), d -> d.list(Decoder::i32)),
                in.version() >= 2 && in.bool());
    }
}
