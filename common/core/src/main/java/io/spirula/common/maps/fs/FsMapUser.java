package io.spirula.common.maps.fs;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The names of the file systems by their ids. A client looks up its file system's id here in order to subscribe to the
 * right MDS map. Ceph: FSMapUser.
 *
 * @param defaultId the file system of clients that name none, or {@link FsMap#NONE}
 */
public record FsMapUser(int epoch, int defaultId, NavigableMap<Integer, String> names) {
    public static final Codec<FsMapUser> CODEC = Codec.struct(1, 1, FsMapUser::encode, FsMapUser::decode);

    public FsMapUser {
        names = SortedCollections.copy(names);
    }

    public static FsMapUser of(FsMap map) {
        NavigableMap<Integer, String> names = new TreeMap<>();
        map.fileSystems().forEach((id, fs) -> names.put(id, fs.name()));
        return new FsMapUser(map.epoch(), map.defaultId(), names);
    }

    private void encode(Encoder out) {
        out.u32(epoch)
                .u32(defaultId)
                .list(
                        names.entrySet(),
                        (fs, e) -> e.struct(1, 1, f -> f.u32((int) fs.getKey()).string(fs.getValue())));
    }

    private static FsMapUser decode(Decoder in) {
        int epoch = in.i32();
        int defaultId = in.i32();
        NavigableMap<Integer, String> names = new TreeMap<>();
        in.list(e -> e.struct(1, (f, v) -> Map.entry(f.i32(), f.string())))
                .forEach(fs -> names.put(fs.getKey(), fs.getValue()));
        return new FsMapUser(epoch, defaultId, names);
    }
}
