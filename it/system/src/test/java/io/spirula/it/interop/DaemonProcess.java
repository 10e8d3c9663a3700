package io.spirula.it.interop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The process of a daemon in a cluster that writes process ids to {@code run/}. */
record DaemonProcess(ProcessHandle handle) {
    static DaemonProcess of(Path cluster, String daemon) throws IOException {
        long pid = Long.parseLong(
                Files.readString(cluster.resolve("run/" + daemon + ".pid")).strip());
        return new DaemonProcess(ProcessHandle.of(pid).orElseThrow(() -> new AssertionError(daemon + " does not run")));
    }

    long pid() {
        return handle.pid();
    }

    /** Kills the process, like a power failure. */
    void kill() {
        handle.destroyForcibly();
        handle.onExit().join();
    }

    /** Stops the process in an orderly way. */
    void stop() {
        handle.destroy();
        handle.onExit().join();
    }
}
