package io.spirula.common.maps.mgr;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import java.util.List;

/** A standby manager. Ceph: MgrMap::StandbyInfo. */
public record MgrStandby(long gid, String name, List<MgrModule> modules, long features) {
    public static final Codec<MgrStandby> CODEC = Codec.struct(4, 1, MgrStandby::encode, MgrStandby::decode);

    public MgrStandby {
        modules = List.copyOf(modules);
    }

    private void encode(Encoder out) {
        out.u64(gid).string(name);
        // The names of the modules are repeated for older releases.
        out.list(modules.stream().map(MgrModule::name).sorted().distinct().toList(), (m, e) -> e.string(m));
        out.list(modules, (m, e) -> e.put(MgrModule.CODEC, m));
        out.u64(features);
    }

    private static MgrStandby decode(Decoder in, int version) {
        long gid = in.u64();
        String name = in.string();
        if (version >= 2) {
            in.get(SortedCollections.NAMES);
        }
        return new MgrStandby(
                gid,
                name,
                version >= 3 ? in.list(6, e -> e.get(MgrModule.CODEC)) : List.of(),
                version >= 4 ? in.u64() : 0);
    }
}
