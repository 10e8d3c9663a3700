package io.spirula.testing;

import io.spirula.common.auth.Keyring;
import io.spirula.common.types.Uuid;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.testing.rados.RadosCluster;
import java.nio.file.Path;

/**
 * A cluster within this process: one or more monitors with their managers, some OSDs, and metadata servers if they are
 * wanted, on free ports of 127.0.0.1, with all data in memory. The cluster is healthy when {@link Builder#start}
 * returns. Closing it removes everything. Spirula's clients and upstream Ceph's can use it like any other cluster.
 *
 * <pre>{@code
 * try (InProcessCluster cluster = InProcessCluster.builder().osds(3).start();
 *         Rados rados = cluster.connect()) {
 *     rados.createPool("data");
 *     rados.ioCtx("data").writeFull("greeting", "hello".getBytes(UTF_8));
 * }
 * }</pre>
 */
public final class InProcessCluster implements AutoCloseable {
    private final RadosCluster rados;

    private InProcessCluster(RadosCluster rados) {
        this.rados = rados;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds a cluster. */
    public static final class Builder {
        private final RadosCluster.Builder rados = RadosCluster.builder(MgrDaemon::factory);

        private Builder() {}

        /** Sets the number of monitors; the default is 1. */
        public Builder monitors(int count) {
            rados.monitors(count);
            return this;
        }

        /** Sets the number of OSDs; the default is 3. */
        public Builder osds(int count) {
            rados.osds(count);
            return this;
        }

        /**
         * Sets the number of metadata servers; the default is 0. They are standbys until a file system is created, for
         * example by {@code fs volume create}.
         */
        public Builder mds(int count) {
            rados.mds(count);
            return this;
        }

        /** Sets the authentication: {@code cephx}, the default, or {@code none}. */
        public Builder auth(String method) {
            rados.auth(method);
            return this;
        }

        /** Sets the default number of replicas of new pools. Without it, that is the number of OSDs, at most 3. */
        public Builder poolSize(int size) {
            return option("osd pool default size", Integer.toString(size));
        }

        /** Sets the default number of placement groups of new pools; without it, that is 8. */
        public Builder poolPlacementGroups(int count) {
            rados.poolPlacementGroups(count);
            return this;
        }

        /** Sets an option of Ceph's configuration for the daemons and the clients. */
        public Builder option(String name, String value) {
            rados.option(name, value);
            return this;
        }

        /** Starts the cluster and returns once it is healthy. */
        public InProcessCluster start() {
            return new InProcessCluster(rados.start());
        }
    }

    // ---- access to the cluster

    /** Connects a new client as {@code client.admin}. The caller closes it. */
    public Rados connect() {
        return rados.connect();
    }

    /** Returns a builder for a client, with the name {@code client.admin} unless it is changed. */
    public RadosBuilder client() {
        return rados.client();
    }

    public Uuid fsid() {
        return rados.fsid();
    }

    /** Returns the monitors' addresses in the form of {@code mon_host}. */
    public String monHost() {
        return rados.monHost();
    }

    /** Returns the address of one monitor. A client that gets only this one finds the others once it is connected. */
    public String monHost(int rank) {
        return rados.monHost(rank);
    }

    /** Returns the key of {@code client.admin} as keyrings contain it. */
    public String adminKey() {
        return rados.adminKey();
    }

    /** Returns the administrator's keyring. */
    public Keyring keyring() {
        return rados.keyring();
    }

    /**
     * Writes {@code ceph.conf} and {@code keyring} to a directory and returns the path of the former, for {@code ceph
     * -c}, {@code rados -c} and other programs.
     */
    public Path writeConf(Path directory) {
        return rados.writeConf(directory);
    }

    // ---- changes to the cluster

    public int monitors() {
        return rados.monitors();
    }

    /**
     * Returns the leading monitor's rank, or -1 if no majority of the monitors runs. During an election, waits for its
     * result.
     *
     * @throws IllegalStateException if a majority runs, but elects no leader within a minute
     */
    public int leader() {
        return rados.leader();
    }

    /** Stops a monitor abruptly, as if its process had crashed. Its store remains. */
    public void stopMonitor(int rank) {
        rados.stopMonitor(rank);
    }

    /** Starts a stopped monitor with its store. Returns once it is in the quorum. */
    public void startMonitor(int rank) {
        rados.startMonitor(rank);
    }

    /** Replaces a stopped monitor's store by a new one, which contains only the monitor map and the monitors' key. */
    public void remakeMonitor(int rank) {
        rados.remakeMonitor(rank);
    }

    public int osds() {
        return rados.osds();
    }

    public boolean isRunning(int osd) {
        return rados.isRunning(osd);
    }

    /** Stops an OSD as SIGTERM does. Returns once it is down in the cluster's map. Its disk remains. */
    public void stopOsd(int osd) {
        rados.stopOsd(osd);
    }

    /** Starts a stopped OSD with its disk. Returns once it is up in the cluster's map. */
    public void startOsd(int osd) {
        rados.startOsd(osd);
    }

    /**
     * Waits until every OSD is up and in and the cluster is healthy. Ignores the health checks
     * {@code POOL_APP_NOT_ENABLED} and {@code OSD_NOT_PLACED}.
     *
     * @throws IllegalStateException with the failed checks if the cluster is not healthy within a minute
     */
    public void awaitHealthy() {
        rados.awaitHealthy();
    }

    @Override
    public void close() {
        rados.close();
    }
}
