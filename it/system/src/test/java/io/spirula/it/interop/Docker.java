package io.spirula.it.interop;

import io.spirula.it.tier.ReleaseDirectory;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/** The Docker engine of this host, and the image of the current build. */
public final class Docker {
    public static final String IMAGE = "spirula:test";

    private Docker() {}

    /** Loads the image of the release. Skips the test if there is no Docker engine, or fails if CI=true. */
    public static void requireImage() {
        Shell shell = new Shell(Map.of());
        Shell.Result engine = shell.run("sh", "-c", "command -v docker > /dev/null && docker version");
        if (engine.code() != 0) {
            String message = "no Docker engine answers: " + engine.err().strip();
            if ("true".equals(System.getenv("CI"))) {
                throw new AssertionError(message);
            }
            System.out.println("SKIPPED: " + message);
            Assumptions.abort(message);
        }
        String archive = ReleaseDirectory.file("*-image-*.tar").toString();
        String loaded = shell.run("docker", "load", "--quiet", "--input", archive)
                .ok()
                .out()
                .strip();
        shell.run("docker", "tag", loaded.substring(loaded.lastIndexOf(' ') + 1), IMAGE)
                .ok();
    }
}
