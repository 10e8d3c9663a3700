package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.UnixSystem;
import io.spirula.common.types.EntityName;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.ClusterBlueprint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts monitors with the arguments that Rook uses. Each has a separate address. All of them get the names and
 * addresses of all monitors, but not which address belongs to which name.
 */
@SystemTest
@Tag(Tier.CI)
class OrchestratedMonitorsTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final int PORT = 3300;

    @TempDir
    Path directory;

    /** A separate loopback network for this test, because the monitors use the default ports. */
    private final String network = "127." + ThreadLocalRandom.current().nextInt(1, 250) + "."
            + ThreadLocalRandom.current().nextInt(1, 250) + ".";

    @BeforeAll
    static void upstream() {
        UpstreamCeph.require();
    }

    private String address(int host) {
        return "[v2:" + network + host + ":" + PORT + ",v1:" + network + host + ":6789]";
    }

    private String hosts() {
        return address(2) + "," + address(3) + "," + address(1);
    }

    private String[] arguments(int monitor, String fsid, String... more) {
        List<String> words = new ArrayList<>(List.of(
                "--fsid=" + fsid,
                "--keyring=" + directory.resolve("keyring"),
                "--mon-host=" + hosts(),
                "--mon-initial-members=a,b,c",
                "--id=" + NAMES.get(monitor),
                "--setuser=" + new UnixSystem().getUid(),
                "--setgroup=" + new UnixSystem().getGid(),
                "--public-addr=" + network + (monitor + 1),
                "--foreground",
                "--conf=" + directory.resolve("ceph.conf"),
                "--mon-data=" + directory.resolve(NAMES.get(monitor))));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }

    @Test
    void threeFormOneQuorumInWhichEachHasItsName() throws Exception {
        ClusterBlueprint blueprint =
                ClusterBlueprint.of(0, "cephx", List.of(), new TreeMap<>(), ThreadLocalRandom.current(), Instant.now());
        String fsid = blueprint.fsid().toString();
        Files.writeString(directory.resolve("keyring"), blueprint.keyring().print());
        Files.writeString(
                directory.resolve("admin.keyring"),
                blueprint.keyringOf(EntityName.client("admin")).print());
        Files.writeString(directory.resolve("ceph.conf"), "[global]\n");
        List<DaemonRun> running = new ArrayList<>();
        List<Service> services = new ArrayList<>();
        try {
            for (int monitor = 0; monitor < NAMES.size(); monitor++) {
                running.add(DaemonRun.start("ceph-mon", arguments(monitor, fsid, "--mkfs")));
            }
            for (DaemonRun mkfs : running) {
                mkfs.ends(0);
            }
            running.clear();
            for (int monitor = 0; monitor < NAMES.size(); monitor++) {
                String listening = network + (monitor + 101);
                services.add(new Service(network + (monitor + 1), listening));
                running.add(DaemonRun.start("ceph-mon", arguments(monitor, fsid, "--public-bind-addr=" + listening)));
            }
            String said = Await.that("a quorum of three", () -> upstream("-s"), text -> text.contains("quorum a,b,c"));
            assertThat(said).contains("mon: 3 daemons, quorum a,b,c");
            assertThat(upstream("mon", "dump"))
                    .contains(
                            "0: v2:" + network + "1:3300/0 mon.a",
                            "1: v2:" + network + "2:3300/0 mon.b",
                            "2: v2:" + network + "3:3300/0 mon.c");
        } catch (AssertionError e) {
            throw new AssertionError(running.toString(), e);
        } finally {
            for (DaemonRun daemon : running) {
                daemon.close();
            }
            for (Service service : services) {
                service.close();
            }
        }
    }

    private String upstream(String... words) {
        List<String> command = new ArrayList<>(List.of(
                "/usr/bin/ceph",
                "--conf=" + directory.resolve("ceph.conf"),
                "--keyring=" + directory.resolve("admin.keyring"),
                "--mon-host=" + hosts(),
                "--connect-timeout=10"));
        command.addAll(List.of(words));
        return new Shell(Map.of()).run(command).out();
    }

    /** Simulates the address of a Kubernetes service, which forwards connections to the container behind it. */
    private static final class Service implements AutoCloseable {
        private final ServerSocket front;
        private final InetSocketAddress behind;

        Service(String address, String container) throws IOException {
            front = new ServerSocket(PORT, 50, InetAddress.getByName(address));
            behind = new InetSocketAddress(container, PORT);
            Thread.startVirtualThread(this::accept);
        }

        private void accept() {
            while (!front.isClosed()) {
                try {
                    Socket client = front.accept();
                    Thread.startVirtualThread(() -> serve(client));
                } catch (IOException e) {
                    return; // The socket was closed.
                }
            }
        }

        private void serve(Socket client) {
            try (client;
                    Socket server = new Socket()) {
                server.connect(behind);
                Thread back = Thread.startVirtualThread(() -> copy(server, client));
                copy(client, server);
                back.join();
            } catch (IOException | InterruptedException e) {
                // If one end closes the connection, the other one is closed, too.
            }
        }

        private static void copy(Socket from, Socket to) {
            try {
                from.getInputStream().transferTo(to.getOutputStream());
                to.close();
            } catch (IOException e) {
                closeQuietly(from);
                closeQuietly(to);
            }
        }

        private static void closeQuietly(Socket socket) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            front.close();
        }
    }
}
