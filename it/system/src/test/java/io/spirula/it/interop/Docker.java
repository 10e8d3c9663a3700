package io.spirula.it.interop;

import io.spirula.it.support.Prerequisites;
import io.spirula.it.tier.ReleaseDirectory;
import java.util.Map;

/** The Docker engine of this host, and the image of the current build. */
public final class Docker {
    public static final String IMAGE = "spirula:test";

    private Docker() {}

    /**
     * Loads the image of the release if this run has built one, and otherwise makes the same image from the
     * distribution. A Docker engine is one of the test's {@link Prerequisites}.
     */
    public static void requireImage() {
        Prerequisites.installed("docker.io", "docker");
        Shell shell = new Shell(Map.of());
        Shell.Result engine = shell.run("docker", "version");
        Prerequisites.check(
                engine.code() == 0, "no Docker engine answers: " + engine.err().strip());
        if (!Boolean.getBoolean("spirula.release")) {
            shell.run("container/image", IMAGE).ok();
            return;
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
