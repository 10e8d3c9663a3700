package io.spirula.common.maps.fs;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The names of the features of CephFS clients. Source: mds/cephfs_features.cc. */
public final class FsFeatures {
    /** The names of the CephFS client features, indexed by bit number. */
    public static final List<String> NAMES = List.of(
            "reserved",
            "reserved",
            "reserved",
            "reserved",
            "reserved",
            "jewel",
            "kraken",
            "luminous",
            "mimic",
            "reply_encoding",
            "reclaim_client",
            "lazy_caps_wanted",
            "multi_reconnect",
            "deleg_ino",
            "metric_collect",
            "alternate_name",
            "notify_session_state",
            "op_getvxattr",
            "32bits_retry_fwd");

    private FsFeatures() {}

    /** Returns the names of the known CephFS client features in a mask, keyed by bit number. */
    public static SortedMap<Integer, String> of(long mask) {
        SortedMap<Integer, String> names = new TreeMap<>();
        for (int bit = 0; bit < NAMES.size(); bit++) {
            if ((mask >>> bit & 1) != 0) {
                names.put(bit, NAMES.get(bit));
            }
        }
        return names;
    }
}
