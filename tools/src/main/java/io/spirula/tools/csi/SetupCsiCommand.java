package io.spirula.tools.csi;

import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.ConfigValueParser;
import io.spirula.common.types.Errno;
import io.spirula.host.JoinToken;
import io.spirula.host.peer.ClusterSecret;
import io.spirula.host.peer.Peer;
import io.spirula.host.peer.PeerOptions;
import io.spirula.host.peer.PeerProtocol;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code spirula setup-csi}. It has no disk, so it gets its rights from a server, as a new one would. */
@Command(
        name = "setup-csi",
        description = "Create the pools, file system and users for ceph-csi. The Helm chart runs this command.",
        footer = "spirula setup-csi --peers host1,host2,host3 --rbd --cephfs")
public final class SetupCsiCommand implements Callable<Integer> {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

    @Option(
            names = "--peers",
            required = true,
            paramLabel = "NAMES",
            description = "The servers, as for 'spirula server'; needs SPIRULA_CLUSTER_SECRET.")
    String peers = "";

    @Option(names = "--rbd", description = "Prepare RBD for the user in CSI_RBD_USER_ID and CSI_RBD_USER_KEY.")
    boolean wantsRbd;

    @Option(
            names = "--cephfs",
            description = "Prepare CephFS for the user in CSI_CEPHFS_USER_ID and CSI_CEPHFS_USER_KEY.")
    boolean wantsCephFs;

    @Option(names = "--wait", paramLabel = "TIME", description = "How long to wait for the cluster (default: 10m).")
    String patience = "10m";

    @Override
    public Integer call() throws InterruptedException {
        Map<String, String> environment = System.getenv();
        CsiSetup setup = setup(environment);
        Duration limit = ConfigValueParser.span("--wait", patience);
        ClusterSecret secret = new ClusterSecret(environment.get(ClusterSecret.VARIABLE));
        PeerOptions servers = new PeerOptions(peers, Peer.DEFAULT_PORT, "", null, secret);
        long startNanos = System.nanoTime();
        String lastReason = "";
        try (PeerProtocol protocol = new PeerProtocol(secret)) {
            while (true) {
                String reason;
                try (Rados rados = connect(protocol, servers.read())) {
                    setup.run(rados);
                    System.out.println("the cluster is ready for ceph-csi");
                    return 0;
                } catch (RadosException e) {
                    if (!e.is(Errno.EAGAIN) && !e.is(Errno.ETIMEDOUT)) {
                        throw e;
                    }
                    reason = e.detail();
                }
                if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) >= 0) {
                    throw new ConfigException("the cluster is not ready after " + patience + ": " + reason);
                }
                if (!reason.equals(lastReason)) {
                    System.out.println("waiting: " + reason);
                    lastReason = reason;
                }
                Thread.sleep(RETRY_DELAY);
            }
        }
    }

    CsiSetup setup(Map<String, String> environment) {
        Map<CsiDriver, Keyring> users = new EnumMap<>(CsiDriver.class);
        if (wantsRbd) {
            users.put(CsiDriver.RBD, CsiDriver.RBD.user(environment));
        }
        if (wantsCephFs) {
            users.put(CsiDriver.CEPHFS, CsiDriver.CEPHFS.user(environment));
        }
        if (users.isEmpty()) {
            throw new ConfigException("setup-csi needs --rbd, --cephfs or both");
        }
        return new CsiSetup(users);
    }

    private static Rados connect(PeerProtocol protocol, List<Peer> servers) {
        List<String> failures = new ArrayList<>();
        for (Peer server : servers) {
            try {
                return JoinToken.decode(protocol.token(server)).connect();
            } catch (IOException e) {
                failures.add(server.host() + " " + e.getMessage());
            }
        }
        throw RadosException.of(Errno.EAGAIN, String.join(", ", failures));
    }
}
