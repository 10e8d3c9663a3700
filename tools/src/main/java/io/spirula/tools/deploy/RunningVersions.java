package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.env.LogRateLimiter;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reads the versions of the running daemons from their metadata. Unlike the hosts' packages, these include daemons that
 * were started by hand or on other machines. Daemons of upstream Ceph are left out.
 */
final class RunningVersions {

    private final SortedMap<Version, List<String>> daemons = new TreeMap<>();

    private RunningVersions() {}

    /** Returns the names of the monitors in the quorum, by version. */
    static SortedMap<Version, List<String>> ofMonitors(Deployment deployment) {
        RunningVersions found = new RunningVersions();
        found.addMonitors(deployment);
        return found.daemons;
    }

    /** Returns the names of the running monitors, OSDs, metadata servers and gateways, by version. */
    static SortedMap<Version, List<String>> ofAll(Deployment deployment) {
        RunningVersions found = new RunningVersions();
        found.addMonitors(deployment);
        found.addOsds(deployment);
        deployment.cluster().run("mds metadata").forEach(mds -> found.add("mds", "name", mds));
        found.addGateways(deployment);
        return found.daemons;
    }

    private void addMonitors(Deployment deployment) {
        List<String> quorum = deployment.quorum();
        for (JsonNode monitor : deployment.cluster().run("mon metadata")) {
            if (quorum.contains(monitor.path("name").asText())) {
                add("mon", "name", monitor);
            }
        }
    }

    private void addOsds(Deployment deployment) {
        Set<Integer> up = deployment
                .osdEntries()
                .filter(Deployment::isUp)
                .map(osd -> osd.path("osd").asInt())
                .collect(Collectors.toSet());
        for (JsonNode osd : deployment.cluster().run("osd metadata")) {
            if (up.contains(osd.path("id").asInt())) {
                add("osd", "id", osd);
            }
        }
    }

    private void addGateways(Deployment deployment) {
        try {
            deployment
                    .cluster()
                    .run("service dump")
                    .at("/services/rgw/daemons")
                    .forEach(gateway -> add("rgw", "id", gateway.path("metadata")));
        } catch (DeployException e) {
            if (deployment.unfinished().isEmpty()) {
                throw e;
            }
            // A manager that fails with the new package must not block the way back.
            deployment.out().println("the gateways' versions are unknown: " + e.getMessage());
        }
    }

    private void add(String type, String idKey, JsonNode metadata) {
        JsonNode version = metadata.get(ReportedCephVersion.SPIRULA_VERSION_KEY);
        if (version != null) {
            String name =
                    type + "." + LogRateLimiter.printable(metadata.path(idKey).asText());
            daemons.computeIfAbsent(VersionRules.parse(version.asText(), name), _ -> new ArrayList<>())
                    .add(name);
        }
    }
}
