package io.spirula.common.admin;

import java.util.Map;

/** The release of Ceph that daemons report. Peers and tools use it to decide which requests are possible. */
public final class CephRelease {
    public static final String VERSION = "16.2.15";
    public static final String COMMIT = "618f440892089921c3e944a991122ddc44e60516";
    public static final String NAME = "pacific";
    public static final String LONG = "ceph version " + VERSION + " (" + COMMIT + ") " + NAME + " (stable)";

    /** The entries about the release in a daemon's metadata. */
    public static final Map<String, String> METADATA =
            Map.of("ceph_release", NAME, "ceph_version", LONG, "ceph_version_short", VERSION);

    private CephRelease() {}
}
