package io.spirula.it.interop;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.tier.UpstreamRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The unmodified Ceph programs on this host. */
public final class UpstreamCeph {
    private UpstreamCeph() {}

    /** Makes upstream Ceph one of the test's {@link Prerequisites}. */
    public static void require() {
        Prerequisites.installed(
                "ceph-common ceph-base ceph-mon ceph-osd ceph-mgr python3-rados",
                Stream.of("ceph", "rados", "ceph-mon", "ceph-osd", "ceph-mgr", "ceph-authtool", "monmaptool")
                        .map(program -> "/usr/bin/" + program)
                        .toArray(String[]::new));
    }

    /** Makes a certain release one of the test's {@link Prerequisites}. */
    public static void require(UpstreamRelease release) {
        Path root = release.root();
        Prerequisites.check(
                root == null || Files.exists(root),
                "a newer Ceph is missing: it/system/ceph-release make " + root + " trixie");
    }
}
