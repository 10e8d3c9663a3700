package io.spirula.it.interop;

import io.spirula.it.tier.UpstreamRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** The unmodified Ceph programs on this host. */
public final class UpstreamCeph {
    private static final List<String> PROGRAMS =
            List.of("ceph", "rados", "ceph-mon", "ceph-osd", "ceph-mgr", "ceph-authtool", "monmaptool");

    private UpstreamCeph() {}

    /** Skips the test if upstream Ceph is not installed, or fails if CI=true. */
    public static void require() {
        require(
                PROGRAMS.stream().map(p -> "/usr/bin/" + p).toList(),
                "ceph-common ceph-base ceph-mon ceph-osd ceph-mgr python3-rados");
    }

    /** Skips the test if a release is not installed, or fails if CI=true. */
    public static void require(UpstreamRelease release) {
        requireFiles(release.files(), "it/system/ceph-release make " + release.root() + " trixie");
    }

    /** Skips the test if files of Debian's packages are missing, or fails if CI=true. */
    public static void require(List<String> files, String packages) {
        requireFiles(files, "apt-get install " + packages);
    }

    private static void requireFiles(List<String> files, String remedy) {
        List<String> missing =
                files.stream().filter(f -> !Files.exists(Path.of(f))).toList();
        if (!missing.isEmpty()) {
            String message = missing + " are missing: " + remedy;
            if ("true".equals(System.getenv("CI"))) {
                throw new AssertionError(message);
            }
            System.out.println("SKIPPED: " + message);
            Assumptions.abort(message);
        }
    }
}
