package io.spirula.tools.vstart;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Creates the folder of a new cluster, with its configuration, its keys and the stores of all daemons. */
record ClusterCreation(ClusterFolder folder, ClusterPlan plan, Path bin) {
    private static final long MKFS_SECONDS = 60;
    private static final SecureRandom RANDOM = new SecureRandom();

    void make() throws IOException, InterruptedException {
        folder.createFolders(plan);
        folder.writeConf(plan, Uuid.random(RANDOM).toString());
        if (plan.gatewayPort() > 0) {
            folder.writeGatewayConf(plan.gatewayPort(), secret(10), secret(20));
        }
        writeKeyring();
        List<Mkfs> all = new ArrayList<>();
        for (String daemon : plan.daemons()) {
            if (daemon.startsWith("mon.") || daemon.startsWith("osd.")) { // The others have no store of their own.
                all.add(startMkfs(daemon));
            }
        }
        for (Mkfs mkfs : all) {
            await(mkfs);
        }
    }

    private String secret(int bytes) {
        byte[] secret = new byte[bytes];
        RANDOM.nextBytes(secret);
        return HexFormat.of().withUpperCase().formatHex(secret);
    }

    private void writeKeyring() throws IOException {
        Instant now = Instant.now();
        Keyring keyring = Keyring.EMPTY
                .withNewKey(EntityName.parse("mon."), EntityAuth.MON_CAPS, RANDOM, now)
                .withNewKey(EntityName.client("admin"), EntityAuth.ADMIN_CAPS, RANDOM, now);
        for (String daemon : plan.daemons()) {
            if (!daemon.startsWith("mon.")) {
                keyring = keyring.withNewKey(EntityName.parse(daemon), capsOf(daemon), RANDOM, now);
            }
        }
        Files.createFile(
                folder.keyring(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(folder.keyring(), keyring.print());
    }

    private static Map<String, String> capsOf(String daemon) {
        return switch (daemon.substring(0, daemon.indexOf('.'))) {
            case "osd" -> EntityAuth.OSD_CAPS;
            case "mds" ->
                Map.of("mds", "allow", "mgr", "allow profile mds", "mon", "allow profile mds", "osd", "allow rwx");
            default -> Map.of("mgr", "allow rw", "mon", "allow rw", "osd", "allow rwx"); // The S3 gateway.
        };
    }

    private record Mkfs(DaemonProcess daemon, Process process) {}

    private Mkfs startMkfs(String name) throws IOException {
        DaemonProcess daemon = new DaemonProcess(folder, name, bin);
        String program = bin.resolve(daemon.program()).toString();
        Process process = new ProcessBuilder(
                        program, "-i", daemon.id(), "-c", folder.conf().toString(), "--mkfs")
                .redirectErrorStream(true)
                .redirectOutput(folder.output(name).toFile())
                .start();
        process.getOutputStream().close();
        return new Mkfs(daemon, process);
    }

    private static void await(Mkfs mkfs) throws InterruptedException {
        if (!mkfs.process().waitFor(MKFS_SECONDS, TimeUnit.SECONDS)) {
            mkfs.process().destroyForcibly();
            throw new VstartException(mkfs.daemon().name() + ": mkfs did not end within " + MKFS_SECONDS + " s");
        }
        if (mkfs.process().exitValue() != 0) {
            throw new VstartException(
                    mkfs.daemon().name() + ": mkfs failed: " + mkfs.daemon().lastWords());
        }
    }
}
