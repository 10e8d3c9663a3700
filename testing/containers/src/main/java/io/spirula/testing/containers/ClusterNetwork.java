package io.spirula.testing.containers;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Network;
import io.spirula.common.types.EntityAddr;
import io.spirula.testing.rados.ClusterBlueprint;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.testcontainers.DockerClientFactory;

/** A Docker network with its own subnet, on which every daemon has a fixed address. */
record ClusterNetwork(DockerClient docker, String id, String prefix) implements AutoCloseable {
    private static final int MONITOR_PORT = 3300;
    private static final int FIRST_MONITOR = 10;
    private static final int FIRST_OSD = 50;
    private static final int SUBNETS = 200;

    /** Creates the network in the first free subnet. */
    static ClusterNetwork create() {
        DockerClient docker = DockerClientFactory.instance().client();
        DockerException last = null;
        for (int i = 0; i < SUBNETS; i++) {
            String prefix = "10.199." + i + ".";
            try {
                String id = docker.createNetworkCmd()
                        .withName("spirula-" + UUID.randomUUID())
                        .withDriver("bridge")
                        .withIpam(new Network.Ipam().withConfig(new Network.Ipam.Config().withSubnet(prefix + "0/24")))
                        .withLabels(DockerClientFactory.DEFAULT_LABELS)
                        .exec()
                        .getId();
                return new ClusterNetwork(docker, id, prefix);
            } catch (DockerException e) {
                last = e; // The subnet is in use.
            }
        }
        throw new IllegalStateException("no subnet for a cluster's network", last);
    }

    String address(String daemon) {
        String number = daemon.substring(daemon.indexOf('.') + 1);
        int host = daemon.startsWith("mon.")
                ? FIRST_MONITOR + number.charAt(0) - 'a'
                : FIRST_OSD + Integer.parseInt(number);
        return prefix + host;
    }

    /** Returns the addresses of the monitors {@code a}, {@code b}, …. */
    List<EntityAddr> monitors(int count) {
        List<EntityAddr> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(EntityAddr.msgr2(address("mon." + ClusterBlueprint.monitorName(i)), MONITOR_PORT, 0));
        }
        return all;
    }

    @Override
    public void close() {
        docker.removeNetworkCmd(id).exec();
    }
}
