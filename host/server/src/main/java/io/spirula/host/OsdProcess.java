package io.spirula.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.host.disk.DiskDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Runs an OSD in a process of its own, so that its heap, its pauses and its crashes concern no other disk. */
final class OsdProcess {
    private static final Duration STOP = Duration.ofSeconds(15);

    private OsdProcess() {}

    /** Runs {@code ceph-osd} until its owner stops it. Throws a {@link ConfigException} if it ends by itself. */
    static void run(DaemonOwner owner, Config config) throws InterruptedException {
        Map<String, String> values = new TreeMap<>(config.localValues());
        values.putIfAbsent("crush_location", "root=default host=" + owner.hostName());
        StringBuilder conf = new StringBuilder("[global]\n");
        values.forEach((name, value) -> conf.append(name)
                .append(" = ")
                .append(DiskDirectory.escaped(value))
                .append('\n'));
        // The kernel ends the OSD if the server is killed. The key is in no process's arguments.
        ProcessBuilder builder = new ProcessBuilder(
                        "setpriv",
                        "--pdeathsig",
                        "TERM",
                        InstalledRelease.HOME.resolve("bin/ceph-osd").toString(),
                        "-d",
                        "--id",
                        config.name().id(),
                        "--conf",
                        "/dev/stdin")
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(RGW|MINIO)_.*|SPIRULA_(JOIN_TOKEN|CLUSTER_SECRET)"));
        try {
            Process process = builder.start();
            try {
                try (OutputStream in = process.getOutputStream()) {
                    in.write(conf.toString().getBytes(UTF_8));
                }
                owner.joining();
                if (owner.await(process.onExit())) {
                    throw new ConfigException(
                            "ceph-osd has ended with the code " + process.exitValue() + ": see the lines above");
                }
            } finally {
                process.destroy();
                if (!process.waitFor(STOP)) {
                    process.destroyForcibly().waitFor();
                }
            }
        } catch (IOException e) {
            throw new ConfigException("cannot run ceph-osd: " + e.getMessage(), e);
        }
    }
}
