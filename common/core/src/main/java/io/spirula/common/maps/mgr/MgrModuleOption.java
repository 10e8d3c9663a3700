package io.spirula.common.maps.mgr;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import java.util.NavigableSet;

/** An option of a manager's module. Ceph: MgrMap::ModuleOption. */
public record MgrModuleOption(
        String name,
        int type,
        int level,
        int flags,
        String defaultValue,
        String min,
        String max,
        NavigableSet<String> enumAllowed,
        String description,
        String longDescription,
        NavigableSet<String> tags,
        NavigableSet<String> seeAlso) {
    public static final Codec<MgrModuleOption> CODEC =
            Codec.struct(1, 1, MgrModuleOption::encode, MgrModuleOption::decode);

    private void encode(Encoder out) {
        out.string(name)
                .u8(type)
                .u8(level)
                .u32(flags)
                .string(defaultValue)
                .string(min)
                .string(max)
                .put(SortedCollections.NAMES, enumAllowed)
                .string(description)
                .string(longDescription)
                .put(SortedCollections.NAMES, tags)
                .put(SortedCollections.NAMES, seeAlso);
    }

    private static MgrModuleOption decode(Decoder in) {
        return new MgrModuleOption(
                in.string(),
                in.u8(),
                in.u8(),
                in.i32(),
                in.string(),
                in.string(),
                in.string(),
                in.get(SortedCollections.NAMES),
                in.string(),
                in.string(),
                in.get(SortedCollections.NAMES),
                in.get(SortedCollections.NAMES));
    }
}
