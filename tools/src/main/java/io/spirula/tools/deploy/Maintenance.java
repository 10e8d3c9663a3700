package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.deployment.HostMaintenance.Phase;
import io.spirula.host.plan.KnownDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command {@code spirula maintenance}. Its state is the host's {@link HostMaintenance} record, by which a server
 * stops and starts its daemons itself.
 *
 * @param name the name of the host
 * @param timeout how long to wait for the host's daemons to stop or to return
 */
record Maintenance(Deployment deployment, String name, Duration timeout) {
    private static final String NOOUT = "noout";

    /**
     * Stops the host's daemons until {@link #exit}, and keeps its OSDs from being marked out.
     *
     * @param interruptsClients whether to proceed even if clients have to wait. The quorum is needed in any case.
     */
    void enter(boolean interruptsClients) {
        Host host = deployment.isServer(name) ? null : deployment.host(name);
        if (host != null && deployment.reachable(name) == null) {
            throw new DeployException(name + " does not answer ssh, so its daemons cannot be stopped");
        }
        HostMaintenance known = records(deployment).get(name);
        boolean isNew = known == null || known.phase() == Phase.REQUESTED;
        List<String> running = running();
        HostMaintenance record = known == null || isNew
                ? new HostMaintenance(Phase.REQUESTED, !osds().isEmpty() && !hasFlag(), running)
                : known;
        if (isNew) {
            store(record); // Of two commands at the same time, at least one sees the other.
        }
        try {
            requireOkToStop(running, interruptsClients);
        } catch (DeployException e) {
            if (isNew) {
                forget();
            }
            throw e;
        }
        deployment.step(name, "enter maintenance, and stop " + listed(running));
        store(record.in(Phase.ENTERED));
        if (record.ownsFlag()) {
            deployment.cluster().run("osd set-group", flag());
        }
        if (host != null) {
            deployment.run(host, name, "stop the daemons, also after a reboot", HostScript.ENTER_MAINTENANCE.with());
        }
        deployment.await("the daemons of " + name + " have stopped", timeout, () -> {
            List<String> left = running();
            return left.isEmpty() ? null : "still up: " + listed(left);
        });
        if (!deployment.isDryRun()) {
            deployment.out().println(name + " may be switched off. 'spirula maintenance exit " + name + "' ends that.");
        }
    }

    private void requireOkToStop(List<String> running, boolean interruptsClients) {
        // The daemons of other hosts in maintenance may not have stopped yet.
        Map<String, HostMaintenance> others = records(deployment);
        others.remove(name);
        others.values().removeIf(other -> other.phase() == Phase.LEAVING);
        List<String> all = new ArrayList<>(running);
        others.values().forEach(other -> all.addAll(other.daemons()));
        String beside = others.isEmpty() ? "" : " beside " + listed(others.keySet());
        if (!ids("mon", running).isEmpty()) {
            try {
                deployment.cluster().run("mon ok-to-stop", Map.of("ids", ids("mon", all)));
            } catch (DeployException e) {
                throw new DeployException(name + " cannot enter maintenance" + beside
                        + ", because the monitors would lose their quorum: " + e.getMessage());
            }
        }
        if (interruptsClients) {
            return;
        }
        try {
            if (!ids("rgw", running).isEmpty() && ids("rgw", all).containsAll(gateways(null))) {
                throw new DeployException("no other host runs an S3 gateway");
            }
            for (String type : List.of("osd", "mds")) {
                if (!ids(type, running).isEmpty()) {
                    deployment.require(
                            "clients can do without " + name,
                            OsdCommands.REPORTS,
                            () -> deployment.cluster().run(type + " ok-to-stop", Map.of("ids", ids(type, all))));
                }
            }
        } catch (DeployException e) {
            throw new DeployException(
                    name + " cannot enter maintenance" + beside + ", because clients would be blocked: "
                            + e.getMessage() + "\nIf they may wait until it returns, add --interrupt-clients.");
        }
    }

    /**
     * Starts the host's daemons, and waits for those that ran before. If only some return, the maintenance ends
     * nevertheless, so that the cluster can mark the missing OSDs out and recover their data.
     *
     * @param isOffline whether to end the maintenance of a host that does not return
     */
    void exit(boolean isOffline) {
        HostMaintenance record = records(deployment).get(name);
        if (isOffline && record != null) {
            end();
            deployment.out().println("If " + name + " returns, run the command again without --offline.");
            return;
        }
        Host host = deployment.isServer(name) ? null : deployment.host(name);
        if (host != null && !isOffline) {
            if (deployment.reachable(name) == null) {
                throw new DeployException(name + " does not answer ssh. Run the command again when it does, or add"
                        + " --offline to let the cluster recover without it");
            }
            deployment.run(host, name, "start the daemons", HostScript.EXIT_MAINTENANCE.with());
        }
        if (record == null) {
            deployment.out().println(name + " is not in maintenance");
            return;
        }
        deployment.step(name, "leave maintenance");
        if (record.phase() == Phase.REQUESTED) {
            forget();
            return;
        }
        store(record.in(Phase.LEAVING));
        try {
            deployment.await("the daemons of " + name + " are back", timeout, () -> {
                List<String> missing = missing(record);
                return missing.isEmpty() ? null : "still down: " + listed(missing);
            });
        } catch (DeployException e) {
            if (running().isEmpty()) {
                throw new DeployException(e.getMessage() + "\nStart " + name + ", and run the command again, or add"
                        + " --offline to let the cluster recover without it.");
            }
            end();
            throw new DeployException(e.getMessage() + "\nThe maintenance has ended, so that the cluster can recover"
                    + " without them: see 'ceph health detail'.");
        }
        end();
    }

    /** Returns the daemons that have not returned, without those that were removed from the cluster meanwhile. */
    private List<String> missing(HostMaintenance record) {
        Set<String> existing = new HashSet<>();
        osds().forEach(id -> existing.add("osd." + id));
        deployment.monitors().forEach(id -> existing.add("mon." + id));
        List<String> running = running();
        return record.daemons().stream()
                .filter(daemon -> !running.contains(daemon))
                .filter(daemon -> !daemon.matches("(osd|mon)\\..*") || existing.contains(daemon))
                .toList();
    }

    /**
     * Ends the maintenance of a host whose daemons have been removed, so that it can be added again.
     *
     * @param host null if it does not answer
     */
    void endForRemoval(@Nullable Host host) {
        if (host != null && records(deployment).containsKey(name)) {
            deployment.run(host, name, "end its maintenance", HostScript.EXIT_MAINTENANCE.with());
        }
        end();
    }

    /** Deletes the host's record, and the flag that came with it. */
    private void end() {
        HostMaintenance record = records(deployment).get(name);
        if (record != null) {
            // The flag is on the host or on its OSDs, and the host may have got or lost another server meanwhile.
            List<String> flagged = deployment.hasFlag(name, NOOUT) ? List.of(name) : flaggedOsds();
            if (record.ownsFlag() && !flagged.isEmpty()) {
                deployment.cluster().run("osd unset-group", Map.of("flags", NOOUT, "who", flagged));
            }
            forget();
        }
    }

    /** Returns the names of the daemons of all hosts in maintenance, such as {@code mon.a}. */
    static Set<String> daemons(Deployment deployment) {
        return records(deployment).values().stream()
                .filter(record -> record.phase() == Phase.ENTERED)
                .flatMap(record -> record.daemons().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the names of the host's daemons that the cluster sees running. */
    private List<String> running() {
        List<String> osds = osds();
        List<String> monitors = new ArrayList<>(List.of(name));
        List<String> metadataServers = new ArrayList<>(List.of(Deployment.mdsName(name), KnownDisk.mdsName(name)));
        deployment.serverDisks().stream()
                .filter(disk -> disk.host().equals(name))
                .forEach(disk -> monitors.add(disk.monitor()));
        if (deployment.inventory().containsKey(name)) { // Units that the operator has named otherwise stop, too.
            monitors.addAll(namesHere("mon metadata"));
            metadataServers.addAll(namesHere("mds metadata"));
        }
        return Stream.of(
                        deployment.quorum().stream().filter(monitors::contains).map(id -> "mon." + id),
                        deployment
                                .osdEntries()
                                .filter(Deployment::isUp)
                                .map(osd -> osd.path("osd").asText())
                                .filter(osds::contains)
                                .map(id -> "osd." + id),
                        deployment.cluster().run("fs dump").findParents("gid").stream()
                                .filter(mds -> !mds.has("laggy_since"))
                                .map(mds -> mds.path("name").asText())
                                .filter(metadataServers::contains)
                                .map(id -> "mds." + id),
                        gateways(name).stream().map(id -> "rgw." + id))
                .flatMap(daemons -> daemons)
                .toList();
    }

    private List<String> namesHere(String metadataCommand) {
        return deployment
                .cluster()
                .run(metadataCommand)
                .valueStream()
                .filter(daemon -> shortName(daemon.path("hostname")).equals(name))
                .map(daemon -> daemon.path("name").asText())
                .toList();
    }

    /** Returns the names of the running S3 gateways of one host, or with null of all. */
    private List<String> gateways(@Nullable String host) {
        return deployment
                .cluster()
                .run("rgw gateway ls")
                .valueStream()
                .filter(gateway -> gateway.path("up").asBoolean()
                        && (host == null || shortName(gateway.path("host")).equals(host)))
                .map(gateway -> gateway.path("name")
                        .asText()
                        .replaceFirst("^rgw\\.", "")
                        .replace(' ', '_'))
                .toList();
    }

    /** Returns a host's name as the CRUSH map has it. Daemons may report it with its domain. */
    private static String shortName(JsonNode host) {
        return host.asText().replaceFirst("\\..*", "");
    }

    private static List<String> ids(String type, List<String> daemons) {
        return daemons.stream()
                .filter(daemon -> daemon.startsWith(type + "."))
                .map(daemon -> daemon.substring(type.length() + 1))
                .toList();
    }

    private static String listed(Collection<String> names) {
        return names.isEmpty() ? "nothing" : String.join(", ", names);
    }

    private static Map<String, HostMaintenance> records(Deployment deployment) {
        Map<String, HostMaintenance> records = new TreeMap<>();
        deployment
                .values(HostMaintenance.KEYS)
                .forEach((host, text) -> HostMaintenance.parse(text).ifPresent(one -> records.put(host, one)));
        return records;
    }

    private void store(HostMaintenance record) {
        if (!deployment.isDryRun()) {
            deployment
                    .cluster()
                    .run("config-key set", Map.of("key", HostMaintenance.KEYS + name, "val", record.encode()));
        }
    }

    private void forget() {
        if (!deployment.isDryRun()) {
            deployment.cluster().run("config-key rm", Map.of("key", HostMaintenance.KEYS + name));
        }
    }

    private Map<String, Object> flag() {
        return Map.of(
                "flags",
                NOOUT,
                "who",
                ownsBucket()
                        ? List.of(name)
                        : osds().stream().map(id -> "osd." + id).toList());
    }

    /** Returns the OSDs that stop with the host. Those of a server may be in the CRUSH host of another on its node. */
    private List<String> osds() {
        return deployment.isServer(name)
                ? deployment.serverDisks().stream()
                        .filter(disk -> disk.host().equals(name))
                        .map(disk -> Integer.toString(disk.osd()))
                        .sorted()
                        .toList()
                : deployment.osdsOf(name);
    }

    private boolean ownsBucket() {
        return osds().equals(deployment.osdsOf(name));
    }

    private boolean hasFlag() {
        return ownsBucket() ? deployment.hasFlag(name, NOOUT) : flaggedOsds().size() == osds().size();
    }

    private List<String> flaggedOsds() {
        return osds().stream()
                .filter(id -> deployment
                        .osdEntry(id)
                        .filter(osd -> Deployment.texts(osd.path("state")).contains(NOOUT))
                        .isPresent())
                .map(id -> "osd." + id)
                .toList();
    }
}
