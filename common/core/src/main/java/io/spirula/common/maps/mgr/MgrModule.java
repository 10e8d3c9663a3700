package io.spirula.common.maps.mgr;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.SortedCollections;
import java.util.NavigableMap;

/** A module that a manager can run. Ceph: MgrMap::ModuleInfo. */
public record MgrModule(String name, boolean canRun, String error, NavigableMap<String, MgrModuleOption> options) {
    public static final Codec<MgrModule> CODEC = Codec.struct(
            2,
            1,
            (m, out) -> out.string(m.name)
                    .bool(m.canRun)
                    .string(m.error)
                    .map(m.options, (k, e) -> e.string(k), (v, e) -> e.put(MgrModuleOption.CODEC, v)),
            (in, version) -> new MgrModule(
                    in.string(),
                    in.bool(),
                    in.string(),
                    version >= 2
                            ? SortedCollections.map(in, 10, Decoder::string, e -> e.get(MgrModuleOption.CODEC))
                            : SortedCollections.none()));
}
