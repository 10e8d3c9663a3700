package io.spirula.tools.vstart;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.Keyring;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.osd.daemon.OsdMain;
import io.spirula.tools.launch.MonCommand;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Creates the directory of a new cluster, with its configuration, its keys and the stores of all daemons. */
record ClusterCreator(ClusterDirectory clusterDir, ClusterSpec plan) {
    private static final long MKFS_SECONDS = 60;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Creates the cluster. After a failure, nothing of it is left, so that the command can be repeated. */
    void make() throws IOException {
        clusterDir.requireUsable();
        for (int i = 0; i < plan.monitors(); i++) {
            FreePorts.requireFree(plan.port() + i, "--port");
        }
        if (plan.gatewayPort() > 0) {
            FreePorts.requireFree(plan.gatewayPort(), "--rgw");
        }
        clusterDir.claim();
        try {
            fill();
        } catch (IOException | RuntimeException e) {
            clusterDir.clear();
            throw e;
        }
    }

    private void fill() throws IOException {
        clusterDir.createDirectories(plan.daemons());
        clusterDir.writeConf(plan, Uuid.random(RANDOM).toString());
        if (plan.gatewayPort() > 0) {
            clusterDir.writeGatewayConf(plan.gatewayPort(), secret(10), secret(20));
        }
        writeKeyrings();
        // An exception would end the stream while other threads still write to the directory.
        List<String> failed = CompletableFuture.supplyAsync(() -> plan.daemons().parallelStream()
                        .filter(daemon -> makeStore(daemon) != 0)
                        .toList())
                .completeOnTimeout(List.of("each daemon within " + MKFS_SECONDS + " s"), MKFS_SECONDS, TimeUnit.SECONDS)
                .join();
        if (!failed.isEmpty()) {
            throw new VstartException("vstart: cannot create the store of " + String.join(", ", failed));
        }
    }

    /** Returns the given number of random bytes as hexadecimal digits. */
    static String secret(int bytes) {
        byte[] secret = new byte[bytes];
        RANDOM.nextBytes(secret);
        return HexFormat.of().withUpperCase().formatHex(secret);
    }

    private void writeKeyrings() throws IOException {
        Instant now = Instant.now();
        Keyring admin = Keyring.EMPTY.withNewKey(EntityName.client("admin"), EntityAuth.ADMIN_CAPS, RANDOM, now);
        Keyring all = admin.withNewKey(EntityName.parse("mon."), EntityAuth.MON_CAPS, RANDOM, now);
        for (String daemon : plan.daemons()) {
            if (!daemon.startsWith("mon.")) {
                CryptoKey key = CryptoKey.generate(KeyType.AES256K, RANDOM, now);
                all = all.with(EntityName.parse(daemon), new EntityAuth(key, capsOf(daemon)));
            }
        }
        clusterDir.writePrivately(clusterDir.keyring(), admin.print());
        clusterDir.writePrivately(clusterDir.daemonsKeyring(), all.print());
    }

    private static Map<String, String> capsOf(String daemon) {
        return switch (daemon.substring(0, daemon.indexOf('.'))) {
            case "osd" -> EntityAuth.OSD_CAPS;
            case "mds" -> EntityAuth.MDS_CAPS;
            default -> EntityAuth.RGW_CAPS;
        };
    }

    /** Runs a daemon's {@code --mkfs} in this process, because starting a JVM takes longer. Returns the exit code. */
    private int makeStore(String daemon) {
        EntityName name = EntityName.parse(daemon);
        List<String> args = List.of("-i", name.id(), "-c", clusterDir.conf().toString(), "--mkfs");
        return switch (name.type()) {
            case MON -> MonCommand.run(args, DaemonLogControl.NONE);
            case OSD -> OsdMain.run(args, DaemonLogControl.NONE);
            default -> 0; // The others have no store of their own.
        };
    }
}
