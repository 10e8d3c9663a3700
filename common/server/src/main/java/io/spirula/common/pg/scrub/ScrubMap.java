package io.spirula.common.pg.scrub;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One OSD's metadata and digests of the objects in a range, for comparison with the other OSDs of the acting set. Ceph:
 * ScrubMap.
 *
 * @param validThrough the version of the placement group's last write that the map includes
 */
public record ScrubMap(SortedMap<ObjectId, ScrubObject> objects, EVersion validThrough, EVersion incrementalSince) {
    public static final Codec<ScrubMap> CODEC = Codec.struct(3, 2, ScrubMap::encode, ScrubMap::decode);

    public ScrubMap {
        objects = Collections.unmodifiableSortedMap(new TreeMap<>(objects));
    }

    private void encode(Encoder out) {
        out.map(objects, (id, m) -> m.put(ObjectId.CODEC, id), (s, m) -> m.put(ScrubObject.CODEC, s))
                .u32(0) // The fields formerly contained attributes and a log.
                .u32(0)
                .put(EVersion.CODEC, validThrough)
                .put(EVersion.CODEC, incrementalSince);
    }

    private static ScrubMap decode(Decoder in) {
        SortedMap<ObjectId, ScrubObject> objects =
                new TreeMap<>(in.map(d -> d.get(ObjectId.CODEC), d -> d.get(ScrubObject.CODEC)));
        in.map(Decoder::string, Decoder::bytes);
        in.bytes();
        return new ScrubMap(objects, in.get(EVersion.CODEC), in.get(EVersion.CODEC));
    }
}
