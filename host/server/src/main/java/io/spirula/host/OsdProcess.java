package io.spirula.host;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.host.disk.DiskDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs an OSD in a process of its own, so that its heap, its pauses and its crashes concern no other disk. */
final class OsdProcess {
    private static final Duration STOP = Duration.ofSeconds(15);

    private OsdProcess() {}

    /** Runs {@code ceph-osd} until its owner stops it. Throws a {@link ConfigException} if it ends by itself. */
    static void run(DaemonOwner owner, Config config) throws InterruptedException {
        Map<String, String> values = new TreeMap<>(config.localValues());
        values.putIfAbsent("crush_location", "root=default host=" + owner.hostName());
        String key = values.remove("key");
        StringBuilder text = new StringBuilder("[global]\n");
        values.forEach((name, value) -> text.append(name)
                .append(" = ")
                .append(DiskDirectory.escaped(value))
                .append('\n'));
        try {
            Path conf = Files.createTempFile("spirula-osd-", ".conf");
            try {
                Files.writeString(conf, text);
                await(owner, start(config.name().id(), conf, key));
            } finally {
                Files.deleteIfExists(conf);
            }
        } catch (IOException e) {
            throw new ConfigException("cannot run ceph-osd: " + e.getMessage(), e);
        }
    }

    /** The kernel ends the OSD if the server is killed. The key is in no file, and in no process's arguments. */
    private static Process start(String id, Path conf, @Nullable String key) throws IOException {
        String program = InstalledRelease.HOME.resolve("bin/ceph-osd").toString();
        ProcessBuilder builder = new ProcessBuilder(
                        "setpriv", "--pdeathsig", "TERM", program, "-d", "--id", id, "--conf", conf.toString())
                .inheritIO();
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(RGW|MINIO)_.*|SPIRULA_(JOIN_TOKEN|CLUSTER_SECRET)"));
        builder.environment().put("CEPH_ARGS", key == null ? "" : "--key=" + key);
        return builder.start();
    }

    private static void await(DaemonOwner owner, Process process) throws InterruptedException {
        try {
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
    }
}
