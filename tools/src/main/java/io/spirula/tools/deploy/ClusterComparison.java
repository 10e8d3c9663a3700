package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.PoolPlan;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares the monitors and the CRUSH weights with what they should be.
 *
 * @param usage the answer of {@code osd df}
 */
record ClusterComparison(ClusterState state, JsonNode usage) {
    private static final double KIB_PER_TIB = 1L << 30;
    private static final double WEIGHT_TOLERANCE = 0.1;

    /** An OSD rounds its initial weight to four places. */
    private static final double WEIGHT_PRECISION = 0.0002;

    private static final int MOST_LINES = 20;

    /**
     * One way in which the cluster is not as it should be.
     *
     * @param isDangerous whether it costs availability
     * @param remedy the command that fixes it, with its condition if it has one
     */
    record Difference(boolean isDangerous, String text, String remedy) {
        @Override
        public String toString() {
            return (isDangerous ? "DANGER: " : "warning: ") + text + ": " + remedy;
        }
    }

    /** Reads a cluster, and prints its differences. Returns the exit code of {@code doctor}: 1 if one is dangerous. */
    static int print(Deployment deployment) {
        PrintStream out = deployment.out();
        List<Difference> differences;
        try {
            differences = new ClusterComparison(
                            deployment.state(), deployment.cluster().run("osd df"))
                    .differences();
        } catch (DeployException e) {
            out.println("warning: monitors and weights were not compared: " + e.getMessage());
            return 0;
        }
        differences.stream().limit(MOST_LINES).forEach(out::println);
        if (differences.isEmpty()) {
            out.println("monitors and weights are as they should be");
        } else if (differences.size() > MOST_LINES) {
            out.println("warning: there are " + (differences.size() - MOST_LINES) + " more differences");
        }
        return differences.stream().anyMatch(Difference::isDangerous) ? 1 : 0;
    }

    List<Difference> differences() {
        List<Difference> found = new ArrayList<>();
        compareMonitors(found);
        compareWeights(found);
        return found;
    }

    private void compareMonitors(List<Difference> found) {
        for (String name : state.monitors().keySet()) {
            String host = state.hostOfMonitor(name).orElse(name);
            if (!state.quorum().contains(name)) {
                found.add(
                        state.isInMaintenance(host)
                                ? new Difference(
                                        false,
                                        "mon." + name + " is stopped for maintenance",
                                        "stop no other host until 'spirula maintenance exit'")
                                : new Difference(
                                        host.equals(name),
                                        "mon." + name + " is not in the quorum",
                                        "start " + host + ", or if it is lost, run 'spirula remove-host " + host
                                                + "'"));
            }
        }
        if (state.monitors().size() == 2 && PoolPlan.layout(state).isEmpty()) {
            found.add(new Difference(
                    false,
                    "the cluster has 2 monitors, and stops if either does",
                    "add a third host with 'spirula add-host ADDRESS'"));
        }
    }

    private void compareWeights(List<Difference> found) {
        for (JsonNode osd : usage.path("nodes")) {
            double size = osd.path("kb").asDouble() / KIB_PER_TIB; // 0 if the OSD is out, or has not reported yet.
            double weight = osd.path("crush_weight").asDouble();
            if (size > 0
                    && state.removal(osd.path("id").asInt()).isEmpty()
                    && Math.abs(weight - size) > WEIGHT_TOLERANCE * size + WEIGHT_PRECISION) {
                String name = osd.path("name").asText();
                found.add(new Difference(
                        false,
                        String.format(Locale.ROOT, "%s has the CRUSH weight %.4f, and %.4f TiB", name, weight, size),
                        String.format(
                                Locale.ROOT,
                                "unless that is intended, run 'ceph osd crush reweight %s %.4f'",
                                name,
                                size)));
            }
        }
    }
}
