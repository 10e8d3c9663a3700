package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.deployment.HostMaintenance;
import io.spirula.host.plan.KnownDisk;
import io.spirula.host.setup.ClusterCommandClient;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that {@code spirula} manages, with its hosts. The names and addresses of the hosts are in the cluster's
 * {@code config-key} store.
 *
 * @param hosts returns the host at an address
 * @param pause waits for one second
 * @param isDryRun whether changes and waits are only printed; see {@link #dryRun}
 */
record Deployment(
        ClusterCommandClient cluster, Function<String, Host> hosts, PrintStream out, Runnable pause, boolean isDryRun) {
    private static final String KEY = "spirula/host/";
    private static final String UNFINISHED = "spirula/upgrading/";
    private static final String UPGRADE_RUN = "spirula/upgrade-run";
    private static final String DOWNGRADE_LIMIT = "spirula/downgrade-limit";
    private static final Duration OSD_START = Duration.ofMinutes(5);
    private static final long REPORT_SECONDS = 15;

    Deployment(ClusterCommandClient cluster, Function<String, Host> hosts, PrintStream out, Runnable pause) {
        this(cluster, hosts, out, pause, false);
    }

    /** Returns a view that can change neither the cluster nor a host, and prints the steps that it leaves out. */
    Deployment dryRun() {
        return new Deployment(DryRun.of(cluster, out), hosts.andThen(DryRun::of), out, pause, true);
    }

    /** Runs a command's steps, and ends with the {@link ClusterComparison}. */
    void perform(Consumer<Deployment> steps) {
        steps.accept(this);
        if (isDryRun) {
            out.println("This was a dry run, and nothing was changed. At present:");
        }
        ClusterComparison.print(this);
    }

    /** Returns the disks of the hosts that run {@code spirula server}, including missing ones. */
    List<KnownDisk> serverDisks() {
        Map<String, String> records = values(KnownDisk.KEYS);
        return osdEntries()
                .flatMap(osd -> KnownDisk.parse(
                        osd.path("osd").asInt(),
                        records.getOrDefault(osd.path("osd").asText(), ""))
                        .filter(disk ->
                                disk.uuid().toString().equals(osd.path("uuid").asText())
                                        || texts(osd.path("state")).contains("destroyed"))
                        .stream())
                .toList();
    }

    /** Returns the names of the hosts that run {@code spirula server}. They have neither ssh nor a unit per daemon. */
    Set<String> servers() {
        return serverDisks().stream().map(KnownDisk::host).collect(Collectors.toCollection(TreeSet::new));
    }

    boolean isServer(String name) {
        return servers().contains(name);
    }

    /** Returns the names of the servers that ssh does not reach, because they have no separate daemons. */
    Set<String> onlyServers() {
        Set<String> names = servers();
        names.removeAll(inventory().keySet());
        return names;
    }

    /**
     * Refuses a command that works by ssh if the cluster has no host with separate daemons.
     *
     * @param instead what to do on such a cluster
     */
    void requireInventory(String command, String instead) {
        if (inventory().isEmpty()) {
            Set<String> servers = servers();
            throw new DeployException("'spirula " + command + "' is for hosts with separate daemons, and "
                    + (servers.isEmpty()
                            ? "no host of this cluster was set up by 'spirula bootstrap' or 'add-host'"
                            : "this cluster has only servers (" + String.join(", ", servers) + ")")
                    + ": " + instead);
        }
    }

    /** Returns the addresses of all hosts with separate daemons, by name. */
    TreeMap<String, String> inventory() {
        return values(KEY);
    }

    /**
     * Returns the hosts whose upgrade has started but not succeeded yet. Each host's name maps to the note that was
     * passed to {@link #begin}, which tells whether the upgrade has set the flag noout.
     */
    Map<String, String> unfinished() {
        return values(UNFINISHED);
    }

    /** Returns the config-key entries with a prefix, by the rest of their names. */
    TreeMap<String, String> values(String prefix) {
        TreeMap<String, String> values = new TreeMap<>();
        cluster.run("config-key dump", Map.of("key", prefix))
                .forEachEntry((key, value) -> values.put(key.substring(prefix.length()), value.asText()));
        return values;
    }

    void begin(String name, String note) {
        cluster.run("config-key set", Map.of("key", UNFINISHED + name, "val", note));
    }

    void finish(String name) {
        cluster.run("config-key rm", Map.of("key", UNFINISHED + name));
    }

    /**
     * Makes the caller the only upgrade that may go on. A lock would outlast a killed command, so the newest one wins.
     *
     * @return a check that throws a {@link DeployException} once another upgrade has called this method
     */
    Runnable takeOverUpgrade() {
        String run = UUID.randomUUID().toString();
        cluster.run("config-key set", Map.of("key", UPGRADE_RUN, "val", run));
        return () -> {
            if (!run.equals(values(UPGRADE_RUN).get(""))) {
                throw new DeployException(
                        "another 'spirula upgrade' has been started, and continues in place of this one");
            }
        };
    }

    /** Returns the oldest version that reads the data of the versions from which the cluster was downgraded. */
    Optional<String> downgradeLimit() {
        return Optional.ofNullable(values(DOWNGRADE_LIMIT).get(""));
    }

    void limitDowngrades(String version) {
        cluster.run("config-key set", Map.of("key", DOWNGRADE_LIMIT, "val", version));
    }

    void register(String name, String address) {
        cluster.run("config-key set", Map.of("key", KEY + name, "val", address));
    }

    void forget(String name) {
        finish(name);
        cluster.run("config-key rm", Map.of("key", KEY + name));
    }

    /** Returns a host of the inventory. */
    Host host(String name) {
        String address = inventory().get(name);
        if (address == null && isServer(name)) {
            throw new DeployException(name + " runs 'spirula server', and this command is for hosts with separate"
                    + " daemons: see docs/operate/server.md");
        }
        if (address == null) {
            Set<String> known = new TreeSet<>(servers());
            String advice = known.isEmpty() ? ". 'spirula add-host ADDRESS' adds one." : "";
            known.addAll(inventory().keySet());
            throw new DeployException("the cluster has no host " + name + "; it has "
                    + (known.isEmpty() ? "none" : String.join(", ", known)) + advice);
        }
        return hosts.apply(address);
    }

    /** Returns a host of the inventory that is ready for daemons, which it is not after a reinstallation. */
    Host member(String name) {
        Host host = host(name);
        if (!answersAs(host, name)) {
            throw new DeployException(name + " does not answer ssh under this name at "
                    + inventory().get(name) + ". If it has a new address, run 'spirula set-address " + name
                    + " ADDRESS'");
        }
        if (!isConfigured(host)) {
            throw new DeployException(name + " does not have this cluster's /etc/ceph/ceph.conf: run 'spirula add-host "
                    + inventory().get(name) + "' first");
        }
        if (isInMaintenance(name)) {
            throw new DeployException(name + " is in maintenance: run 'spirula maintenance exit " + name + "' first");
        }
        return host;
    }

    boolean isInMaintenance(String name) {
        return values(HostMaintenance.KEYS).containsKey(name);
    }

    /** Returns a host of the inventory if it answers under its name. */
    @Nullable
    Host reachable(String name) {
        String address = inventory().get(name);
        Host host = address == null ? null : hosts.apply(address);
        return host != null && answersAs(host, name) ? host : null;
    }

    /** Another machine may have got the address of a lost one. */
    static boolean answersAs(Host host, String name) {
        return host.run(HostScript.PRINT_NAME.with()).out().strip().equals(name);
    }

    /** Returns the fsid in a host's ceph.conf, or an empty string. */
    static String fsidOf(Host host) {
        return host.run(HostScript.PRINT_FSID.with()).out();
    }

    /** Returns whether a host has a ceph.conf of this cluster. */
    boolean isConfigured(Host host) {
        return fsidOf(host).equals(cluster.run("mon dump").path("fsid").asText());
    }

    /** Prints the progress line of a step that changes something. The title is an imperative, such as "stop osd.3". */
    void step(String name, String title) {
        out.println(name + (isDryRun ? ": would " : ": ") + title);
    }

    /**
     * Runs a script on a host and returns its output.
     *
     * @param title what the step does, for the operator
     * @param script the shell script, which must be idempotent
     * @throws DeployException if the script fails or the host is unreachable
     */
    String run(Host host, String name, String title, String script) {
        if (HostScript.isReadOnly(script)) {
            out.println(name + ": " + title);
        } else {
            step(name, title);
        }
        Host.ScriptResult result = host.run(script);
        if (result.isUnreachable()) {
            throw new DeployException(
                    name + " does not answer ssh: " + result.error() + "\nRun the same command again when it does.");
        }
        if (!result.isOk()) {
            throw new DeployException(
                    name + ": failed to " + title + ": " + (result.error().isEmpty() ? result.out() : result.error()));
        }
        return result.out();
    }

    /** Writes the monitors' current addresses to the ceph.conf of all hosts that answer. */
    void refreshConfigurations() {
        refreshConfigurations(inventory());
    }

    /** Writes the monitors' current addresses to the ceph.conf of the hosts at these addresses, by name. */
    void refreshConfigurations(Map<String, String> addresses) {
        if (isDryRun) {
            step("all hosts", "write the monitors' addresses to /etc/ceph/ceph.conf");
        }
        String conf = minimalConf();
        addresses.forEach((name, address) -> {
            Host.ScriptResult result = hosts.apply(address).run(HostScript.WRITE_CONF.with(conf));
            if (!result.isOk()) {
                out.println(name + ": the new monitor addresses are not in its /etc/ceph/ceph.conf: " + result.error());
            }
        });
    }

    /** Returns the ceph.conf that every host gets. All other options are in the monitors' configuration database. */
    String minimalConf() {
        return cluster.run("config generate-minimal-conf").asText().strip();
    }

    /**
     * Polls {@code problem} once a second until it returns null, and prints it as progress when it changes. A dry run
     * does not wait.
     *
     * @param what the awaited state, for the message
     * @throws DeployException with the last problem, after {@code timeout}
     */
    void await(String what, Duration timeout, Supplier<@Nullable String> problem) {
        if (isDryRun) {
            out.println("would wait until " + what);
        } else {
            poll(what, timeout, problem);
        }
    }

    /** Retries a check that must pass before anything is changed. Unlike {@link #retry}, it runs in a dry run, too. */
    void require(String what, Duration timeout, Runnable check) {
        poll(what, timeout, () -> {
            check.run();
            return null;
        });
    }

    /** Retries a query as {@link #require} does, and returns its answer. */
    <T> T fetch(String what, Duration timeout, Supplier<T> query) {
        List<T> answers = new ArrayList<>();
        require(what, timeout, () -> answers.add(query.get()));
        return answers.getFirst();
    }

    private void poll(String what, Duration timeout, Supplier<@Nullable String> problem) {
        String last = "";
        @Nullable String now = "";
        for (long second = 0; second <= timeout.toSeconds(); second++) {
            try {
                now = problem.get();
            } catch (DeployException e) {
                now = e.getMessage();
            }
            if (now == null) {
                return;
            }
            if (!now.equals(last) && second % REPORT_SECONDS == 0) {
                out.println("waiting until " + what + ": " + now);
                last = now;
            }
            pause.run();
        }
        throw new DeployException("gave up after " + timeout.toSeconds() + " s of waiting until " + what + ": " + now);
    }

    /** Retries an action once a second until it throws no DeployException, with a timeout as in {@link #await}. */
    void retry(String what, Duration timeout, Runnable attempt) {
        await(what, timeout, () -> {
            attempt.run();
            return null;
        });
    }

    int osdMapEpoch() {
        return cluster.run("osd dump").path("epoch").asInt();
    }

    /** Waits until OSDs have booted after an epoch. The map may still show an earlier process as up. */
    void awaitStart(List<String> ids, int epoch) {
        if (!ids.isEmpty()) {
            await(
                    "osd." + String.join(", osd.", ids) + (ids.size() == 1 ? " is up" : " are up"),
                    OSD_START,
                    () -> osdEntries()
                            .filter(osd -> ids.contains(osd.path("osd").asText()))
                            .filter(osd -> !isUp(osd) || osd.path("up_from").asInt() <= epoch)
                            .map(osd -> "see 'journalctl -u ceph-osd@"
                                    + osd.path("osd").asText() + "' if this lasts")
                            .findFirst()
                            .orElse(null));
        }
    }

    /** Returns the entries of all OSDs in the OSD map. */
    Stream<JsonNode> osdEntries() {
        return cluster.run("osd dump").path("osds").valueStream();
    }

    Optional<JsonNode> osdEntry(String id) {
        return osdEntries().filter(osd -> osd.path("osd").asText().equals(id)).findFirst();
    }

    /** Returns the name of an OSD's host in the CRUSH map. */
    Optional<String> hostOf(String id) {
        return osds().entrySet().stream()
                .filter(host -> host.getValue().contains(id))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns whether a host in the CRUSH map has a flag such as noout. */
    boolean hasFlag(String host, String flag) {
        return texts(cluster.run("osd dump").path("crush_node_flags").path(host))
                .contains(flag);
    }

    /** Returns the elements of a JSON array as strings. */
    static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    static boolean isUp(JsonNode osdEntry) {
        return osdEntry.path("up").asInt() == 1;
    }

    /** Returns the ids of a host's OSDs, from the CRUSH map. */
    List<String> osdsOf(String host) {
        return osds().getOrDefault(host, List.of());
    }

    /** Returns the ids of all OSDs by the names of their hosts, from the CRUSH map. */
    Map<String, List<String>> osds() {
        Map<String, List<String>> children = new LinkedHashMap<>();
        for (JsonNode node : cluster.run("osd tree").path("nodes")) {
            if (node.path("type").asText().equals("host")) {
                List<String> ids = texts(node.path("children"));
                children.put(node.path("name").asText(), ids.stream().sorted().toList());
            }
        }
        return children;
    }

    /**
     * Returns the name of the MDS on a host. An MDS name must not begin with a digit, because Ceph commands would take
     * it for a rank.
     */
    static String mdsName(String host) {
        return Character.isDigit(host.charAt(0)) ? "host-" + host : host;
    }

    /** Returns whether a host has been given a metadata server. */
    boolean hasMds(String host) {
        return hasKey("mds." + mdsName(host));
    }

    boolean hasKey(String entity) {
        return cluster.run("auth ls").findValuesAsText("entity").contains(entity);
    }

    /** Returns the names of the monitors in the quorum. */
    List<String> quorum() {
        return texts(cluster.run("quorum_status").path("quorum_names"));
    }

    /** Returns the names of the monitors in the monitor map. */
    List<String> monitors() {
        return cluster.run("mon dump").path("mons").findValuesAsText("name");
    }
}
