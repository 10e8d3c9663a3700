package io.spirula.common.maps.fs;

import io.spirula.common.message.CompatSet;
import java.util.Map;

/** The features of the metadata pool's format that metadata servers must support. Source: mds/mdstypes.h. */
public final class MdsCompat {
    /** The compat set that the monitors give a new file system. */
    public static final CompatSet DEFAULT = new CompatSet(
            Map.of(),
            Map.of(),
            Map.of(
                    1L, "base v0.20",
                    2L, "client writeable ranges",
                    3L, "default file layouts on dirs",
                    4L, "dir inode in separate object",
                    5L, "mds uses versioned encoding",
                    6L, "dirfrag is stored in omap",
                    8L, "no anchor table",
                    9L, "file layout v2",
                    10L, "snaprealm v2"));

    /** The incompat feature for inline data, which Ceph adds to every file system and MDS. */
    public static final CompatSet INLINE = new CompatSet(Map.of(), Map.of(), Map.of(7L, "mds uses inline data"));

    /** The features that pacific's metadata server supports. */
    public static final CompatSet ALL = DEFAULT.plus(INLINE);

    /**
     * The incompat feature of Spirula's metadata format. Spirula's MDS and upstream Ceph's cannot read each other's
     * metadata pools.
     */
    public static final CompatSet SPIRULA = new CompatSet(Map.of(), Map.of(), Map.of(62L, "spirula metadata format"));

    private MdsCompat() {}
}
