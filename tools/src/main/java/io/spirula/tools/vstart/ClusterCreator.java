package io.spirula.tools.vstart;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.host.setup.NewCluster;
import io.spirula.osd.daemon.OsdMain;
import io.spirula.tools.CommandFailed;
import io.spirula.tools.launch.MonCommand;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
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
        List<EntityName> withOwnKeys = plan.daemons().stream()
                .map(EntityName::parse)
                .filter(name -> name.type() != EntityType.MON)
                .toList();
        NewCluster cluster = NewCluster.generate(withOwnKeys, RANDOM, Instant.now());
        clusterDir.writeConf(plan, cluster.fsid().toString());
        if (plan.gatewayPort() > 0) {
            clusterDir.writeGatewayConf(plan, secret(10), secret(20));
        }
        clusterDir.writePrivately(clusterDir.keyring(), cluster.adminKeyring().print());
        clusterDir.writePrivately(clusterDir.daemonsKeyring(), cluster.keyring().print());
        // An exception would end the stream while other threads still write to the directory.
        List<String> failed = CompletableFuture.supplyAsync(() -> plan.daemons().parallelStream()
                        .filter(daemon -> makeStore(daemon) != 0)
                        .toList())
                .completeOnTimeout(List.of("each daemon within " + MKFS_SECONDS + " s"), MKFS_SECONDS, TimeUnit.SECONDS)
                .join();
        if (!failed.isEmpty()) {
            throw new CommandFailed("vstart: cannot create the store of " + String.join(", ", failed));
        }
    }

    /** Returns the given number of random bytes as hexadecimal digits. */
    static String secret(int bytes) {
        byte[] secret = new byte[bytes];
        RANDOM.nextBytes(secret);
        return HexFormat.of().withUpperCase().formatHex(secret);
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
