package io.spirula.testing.containers;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import io.spirula.testing.rados.ClusterBlueprint;
import io.spirula.tools.vstart.ClusterHealthChecker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A cluster of containers: monitors {@code mon.a}, {@code mon.b}, … and OSDs {@code osd.0}, {@code osd.1}, …, each with
 * a fixed address on a separate Docker network. Daemons can be disconnected from the network, paused, killed, and
 * started again with their data.
 *
 * <pre>{@code
 * try (ContainerCluster cluster = ContainerCluster.builder().monitors(3).osds(3).start();
 *         Rados rados = cluster.connect()) {
 *     cluster.cutOff("mon.a");
 *     ...
 *     cluster.rejoin("mon.a");
 *     cluster.awaitHealthy(Duration.ofMinutes(1));
 * }
 * }</pre>
 *
 * <p>The image is made from the distribution by {@code it/system/container/image}, or from
 * {@code tools/packaging/Dockerfile}. Clients in this process and upstream Ceph's programs on this host reach the
 * containers by their addresses, which requires a Docker engine on this host and Linux. {@link #exec} works with any
 * Docker engine.
 */
public final class ContainerCluster implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(5);

    private final ClusterNetwork network;
    private final Map<String, DaemonContainer> daemons;
    private final Path directory;
    private final int osds;

    private ContainerCluster(ClusterNetwork network, Map<String, DaemonContainer> daemons, Path directory, int osds) {
        this.network = network;
        this.daemons = daemons;
        this.directory = directory;
        this.osds = osds;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds a cluster. */
    public static final class Builder {
        private int monitors = 3;
        private int osds = 3;
        private String image = "spirula:latest";
        private String auth = "cephx";
        private final TreeMap<String, String> options = new TreeMap<>();

        private Builder() {}

        public Builder monitors(int count) {
            monitors = count;
            return this;
        }

        public Builder osds(int count) {
            osds = count;
            return this;
        }

        public Builder image(String name) {
            image = name;
            return this;
        }

        /** Sets the authentication: {@code cephx} or {@code none}. */
        public Builder auth(String method) {
            auth = method;
            return this;
        }

        /** Adds an option to the ceph.conf of every daemon and client. */
        public Builder option(String name, String value) {
            options.put(name, value);
            return this;
        }

        /**
         * Starts the containers and returns once the cluster is healthy.
         *
         * @throws IllegalStateException with the reason if the cluster is not healthy within five minutes
         */
        public ContainerCluster start() {
            ContainerCluster cluster = create(ClusterNetwork.create());
            try {
                cluster.daemons.values().forEach(DaemonContainer::start);
                cluster.awaitHealthy(START);
                return cluster;
            } catch (RuntimeException e) {
                cluster.close();
                throw e;
            }
        }

        private ContainerCluster create(ClusterNetwork network) {
            options.putIfAbsent("osd objectstore", "rocks");
            ClusterBlueprint blueprint = ClusterBlueprint.of(
                    osds, auth, network.monitors(monitors), options, new SecureRandom(), Instant.now());
            try {
                Path directory = Files.createTempDirectory("spirula-containers");
                Path keyring = Files.writeString(
                        directory.resolve("keyring"),
                        blueprint.keyringOf(EntityName.client("admin")).print());
                Files.writeString(
                        directory.resolve("ceph.conf"),
                        blueprint.conf() + "keyring = " + keyring + System.lineSeparator());
                String inside = blueprint.conf() + "keyring = " + DaemonContainer.KEYRING + System.lineSeparator();
                Map<String, DaemonContainer> daemons = new LinkedHashMap<>();
                String keys = blueprint.keyring().print();
                names().forEach(name -> daemons.put(name, new DaemonContainer(name, image, network, inside, keys)));
                return new ContainerCluster(network, daemons, directory, osds);
            } catch (IOException e) {
                network.close();
                throw new UncheckedIOException(e);
            }
        }

        private List<String> names() {
            List<String> names = new ArrayList<>();
            for (int i = 0; i < monitors; i++) {
                names.add("mon." + ClusterBlueprint.monitorName(i));
            }
            for (int i = 0; i < osds; i++) {
                names.add("osd." + i);
            }
            return names;
        }
    }

    /**
     * Returns the path of a ceph.conf for clients on this host, including upstream Ceph's. It refers to the
     * administrator's key.
     */
    public Path conf() {
        return directory.resolve("ceph.conf");
    }

    /** Connects a client in this process as {@code client.admin}. */
    public Rados connect() {
        return ClientBootstrap.connect(Config.of(EntityName.client("admin"), CephConf.load(conf()))
                .with(Map.of("client_mount_timeout", "10")));
    }

    public List<String> daemons() {
        return List.copyOf(daemons.keySet());
    }

    /** Returns a daemon's address on the cluster's network. */
    public String address(String daemon) {
        return network.address(daemon);
    }

    /**
     * Disconnects a daemon's host from the network, like a pulled cable. Processes on the host itself still reach the
     * daemon.
     */
    public void cutOff(String daemon) {
        find(daemon).setLink("down");
    }

    /** Reconnects a daemon's host to the network, with the same address. */
    public void rejoin(String daemon) {
        find(daemon).setLink("up");
    }

    /** Pauses a daemon, like a host that hangs. */
    public void pause(String daemon) {
        find(daemon).pause();
    }

    public void unpause(String daemon) {
        find(daemon).unpause();
    }

    /** Kills a daemon with SIGKILL. */
    public void kill(String daemon) {
        find(daemon).kill();
    }

    /** Starts a killed daemon with its data. */
    public void restart(String daemon) {
        find(daemon).restart();
    }

    /** Runs a program as root in a daemon's container, whether it is connected or not. */
    public Result exec(String daemon, String... command) {
        return find(daemon).exec(command);
    }

    /** Returns a daemon's output so far. */
    public String log(String daemon) {
        return find(daemon).getLogs();
    }

    /** The exit code and output of a program. */
    public record Result(int code, String out, String err) {}

    /**
     * Waits until all OSDs are up, all placement groups are clean and no health check fails.
     *
     * @throws IllegalStateException with the remaining problems if the timeout expires
     */
    public void awaitHealthy(Duration timeout) {
        String missing = ClusterHealthChecker.await(this::connect, osds, timeout, this::requireRunning);
        if (missing != null) {
            throw new IllegalStateException(
                    "not healthy after " + timeout.toSeconds() + " s: " + missing + endsOfLogs());
        }
    }

    private String endsOfLogs() {
        StringBuilder all = new StringBuilder();
        for (String daemon : daemons.keySet()) {
            List<String> lines = log(daemon).lines().toList();
            lines.subList(Math.max(0, lines.size() - 20), lines.size())
                    .forEach(
                            line -> all.append('\n').append(daemon).append(": ").append(line));
        }
        return all.toString();
    }

    private void requireRunning() {
        for (DaemonContainer daemon : daemons.values()) {
            if (!daemon.isRunning()) {
                throw new IllegalStateException(daemon.name + " has ended: " + daemon.getLogs());
            }
        }
    }

    private DaemonContainer find(String daemon) {
        DaemonContainer found = daemons.get(daemon);
        if (found == null) {
            throw new IllegalArgumentException("no daemon " + daemon + " here; there are " + daemons.keySet());
        }
        return found;
    }

    /** Removes the containers with their data, and the network. */
    @Override
    public void close() {
        daemons.values().forEach(DaemonContainer::close);
        network.close();
        try {
            for (String file : List.of("ceph.conf", "keyring")) {
                Files.deleteIfExists(directory.resolve(file));
            }
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
