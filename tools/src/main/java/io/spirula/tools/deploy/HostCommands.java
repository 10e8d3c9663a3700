package io.spirula.tools.deploy;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.kms.EncryptionAtRest;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.host.setup.InitialOption;
import io.spirula.host.setup.NewCluster;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands that create the cluster, and add and remove hosts.
 *
 * @param wrappingKey the option {@code wrapping_key} of a new monitor; empty for none
 */
record HostCommands(Deployment deployment, String wrappingKey) {
    private static final Duration START = Duration.ofMinutes(2);
    private static final String KEY_SOURCE = "none|file:/[\\w/.@+:-]+|(credential|vault):[\\w.-]+";

    HostCommands {
        if (!wrappingKey.isEmpty()
                && !Stream.of(wrappingKey.split(", *", -1)).allMatch(one -> one.matches(KEY_SOURCE))) {
            throw new DeployException("--wrapping-key needs file:/ABSOLUTE/PATH, credential:NAME, vault:KEY or none");
        }
        if (wrappingKey.matches(".*file:/(home|root|run/user|tmp|var/tmp)/.*")) {
            throw new DeployException("a monitor's unit hides home and temporary directories: move the wrapping key");
        }
    }

    HostCommands(Deployment deployment) {
        this(deployment, "");
    }

    /** Creates a cluster with one monitor, on this host. Completes an interrupted run. */
    void bootstrap(Host local, String address) {
        String name = probe(local, address);
        deployment.run(
                local,
                name,
                "create the first monitor",
                firstMonitor(name, address, wrappingKey, new SecureRandom(), Instant.now()));
        deployment.retry("the monitor answers", START, () -> {
            if (!deployment
                    .inventory()
                    .containsKey(name)) { // Otherwise, the operator may have changed the options since.
                // Only clients from before April 2021 need insecure reclaim, and allowing it raises a health warning.
                String option = "auth_allow_insecure_global_id_reclaim";
                deployment.cluster().run("config set", Map.of("who", "mon", "name", option, "value", "false"));
                InitialOption.ALL.forEach(initial -> deployment.cluster().run("config set", initial.arguments()));
            }
        });
        deployment.register(name, address);
    }

    /** Returns the script that creates the first monitor, with new keys. */
    static String firstMonitor(String name, String address, String wrappingKey, SecureRandom random, Instant now) {
        NewCluster cluster = NewCluster.generate(List.of(), random, now);
        String conf = "[global]\n\tfsid = " + cluster.fsid() + "\n\tmon_host = "
                + (address.contains(":") ? "[" + address + "]" : address);
        String adminKeyring = cluster.adminKeyring().print().strip();
        return HostScript.CREATE_FIRST_MONITOR.with(
                name, address, conf, adminKeyring, cluster.keyring().print().strip(), wrappingKey);
    }

    /** Returns the numeric IP address for a host's address or name. */
    static String numeric(String address) {
        InetAddress[] all;
        try {
            all = InetAddress.getAllByName(address);
        } catch (UnknownHostException e) {
            throw new DeployException("there is no host " + address + ": give its address, or add it to /etc/hosts");
        }
        // Debian's /etc/hosts gives a host's own name the address 127.0.1.1.
        boolean isLiteral = address.matches("[0-9.]+|.*:.*");
        return Stream.of(all)
                .filter(one -> isLiteral || !one.isLoopbackAddress())
                .map(HostCommands::text)
                .findFirst()
                .orElseThrow(() -> new DeployException(address + " stands for " + text(all[0])
                        + " here, which other hosts can't reach: give the host's address in the network"));
    }

    private static String text(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    /**
     * Connects to a host, checks that it can run daemons, and returns its short host name.
     *
     * @throws DeployException if the host is unreachable, or its name or the address is unusable for daemons
     */
    private String probe(Host host, String address) {
        Host.ScriptResult result = host.run(HostScript.PROBE_HOST.with());
        if (result.isUnreachable()) {
            throw new DeployException("root@" + address + " does not answer ssh: " + result.error()
                    + "\nAdd this host's key to /root/.ssh/authorized_keys there, and connect once with ssh.");
        }
        if (!result.isOk()) {
            throw new DeployException(address + ": " + result.error());
        }
        List<String> words = List.of(result.out().split("\\s+"));
        String name = words.getFirst();
        if (name.equals("localhost") || !name.matches("[A-Za-z0-9][A-Za-z0-9_-]*")) {
            throw new DeployException(address + " has the name '" + name
                    + "': give it a name of its own with 'hostnamectl set-hostname NAME'");
        }
        List<String> own = words.subList(1, words.size());
        InetAddress wanted = InetAddress.ofLiteral(address);
        if (!own.isEmpty()
                && !wanted.isLoopbackAddress()
                && own.stream().map(InetAddress::ofLiteral).noneMatch(wanted::equals)) {
            throw new DeployException(name + " does not have the address " + address
                    + ", so daemons can't listen there: give one of " + String.join(", ", own));
        }
        return name;
    }

    /**
     * Adds a host. The first three hosts get a monitor.
     *
     * @param wantsMonitor whether the host gets a monitor in any case
     */
    void add(String address, boolean wantsMonitor) {
        Host host = deployment.hosts().apply(address);
        String name = probe(host, address);
        String known = deployment.inventory().get(name);
        if (known != null && !known.equals(address)) {
            throw new DeployException("there is a host " + name + " already, at " + known
                    + ": give the new host another name with hostnamectl, or remove the old one");
        }
        new VersionRules(deployment).admitHost(name, host);
        deployment.run(host, name, "write /etc/ceph/ceph.conf", HostScript.WRITE_CONF.with(deployment.minimalConf()));
        deployment.register(name, address);
        List<String> monitors = deployment.monitors();
        if (monitors.contains(name) || wantsMonitor || monitors.size() < ClusterComparison.MONITORS) {
            addMonitor(host, name, address);
        }
    }

    private void addMonitor(Host host, String name, String address) {
        if (wrappingKey.isEmpty()
                && !deployment.monitors().contains(name)
                && deployment.cluster().run("mon metadata").findValue(EncryptionAtRest.STORE_KEY) != null) {
            throw new DeployException("other monitors encrypt their stores: give --wrapping-key, which may be 'none'");
        }
        String admin = keyring("client.admin");
        deployment.run(host, name, "write the administrator's key", HostScript.WRITE_ADMIN_KEYRING.with(admin));
        deployment.run(
                host,
                name,
                "start a monitor",
                HostScript.START_MONITOR.with(name, address, admin + "\n" + keyring("mon."), wrappingKey));
        deployment.await(
                "mon." + name + " is in the quorum",
                START,
                () -> deployment.quorum().contains(name) ? null : "it is not");
        deployment.refreshConfigurations();
    }

    /** Starts a metadata server on a host. It is a standby until a file system needs it. */
    void addMds(String name) {
        Host host = deployment.host(name);
        String id = Deployment.mdsName(name);
        EntityName entity = new EntityName(EntityType.MDS, id);
        String key = deployment.cluster().getOrCreateKey(entity, EntityAuth.SEPARATE_MDS_CAPS);
        String keyring = Keyring.of(entity, CryptoKey.parse(key)).print().strip();
        deployment.run(host, name, "start mds." + id, HostScript.START_MDS.with(id, keyring));
        deployment.retry(
                "mds." + id + " runs", START, () -> deployment.cluster().run("mds metadata", Map.of("who", id)));
    }

    private void removeMds(@Nullable Host host, String name) {
        String id = Deployment.mdsName(name);
        if (host != null) {
            deployment.run(host, name, "stop mds." + id, HostScript.REMOVE_DAEMON.with("mds", id));
        }
        deployment.cluster().run("mds fail", Map.of("role_or_gid", id, "yes_i_really_mean_it", true));
        deployment.cluster().run("auth rm", Map.of("entity", "mds." + id));
    }

    private String keyring(String entity) {
        return deployment
                .cluster()
                .run("auth get", Map.of("entity", entity, "format", "plain"))
                .asText()
                .strip();
    }

    /** Moves a host's data to the other hosts, and removes its daemons from the cluster. */
    void remove(String name) {
        TreeMap<String, String> inventory = deployment.inventory();
        if (!inventory.containsKey(name)
                && deployment.osdsOf(name).isEmpty()
                && !deployment.monitors().contains(name)) {
            deployment.out().println("the cluster has no host " + name);
            return;
        }
        List<String> osds = deployment.osdsOf(name);
        if (!osds.isEmpty()) {
            deployment.cluster().run("osd out", Map.of("ids", osds));
            new OsdRemoval(deployment).awaitDrained("the data of " + name + " is on other hosts", osds);
        }
        String address = inventory.get(name);
        Host host = deployment.reachable(name);
        if (host == null) {
            deployment
                    .out()
                    .println(name + " does not answer under this name. Erase its disks before it is used again.");
        }
        if (deployment.hasMds(name)) {
            removeMds(host, name);
        }
        osds.forEach(osd -> new OsdCommands(deployment).retire(host, name, osd, "osd purge"));
        if (host != null) {
            deployment.run(host, name, "release the disks", HostScript.CLOSE_VOLUMES.with("all"));
        }
        if (deployment.monitors().contains(name)) {
            deployment.cluster().run("mon ok-to-rm", Map.of("id", name));
            deployment.cluster().run("mon rm", Map.of("name", name));
        }
        if (host != null) {
            // Also needed if an interrupted run removed the monitor from the map: its store could never start again.
            deployment.run(host, name, "delete the monitor's store", HostScript.REMOVE_DAEMON.with("mon", name));
        }
        new Maintenance(deployment, name, Duration.ZERO).end();
        deployment.cluster().run("osd crush rm", Map.of("name", name));
        if (host != null) {
            deployment.run(host, name, "delete the administrator's key", HostScript.REMOVE_ADMIN_KEYRING.with());
        }
        if (address != null) {
            deployment.forget(name);
        }
        deployment.refreshConfigurations();
        deployment
                .out()
                .println("The disks of " + name + " still have their data: erase them. If it ever had a monitor,"
                        + " it knew all keys: unless you trust its next owner, replace them with"
                        + " 'ceph auth rotate', first those of client.admin and 'mon.'."
                        + " See 'Removing a host' in docs/operate/operations.md.");
    }
}
