package io.spirula.it.interop;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/** The Docker engine of this host, and the image of the current build. */
public final class Docker {
    public static final String IMAGE = "spirula:test";

    private Docker() {}

    /** Creates the image. Skips the test if there is no Docker engine, or fails if CI=true. */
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
        shell.run(Path.of("container/image").toAbsolutePath().toString(), IMAGE).ok();
    }
}
