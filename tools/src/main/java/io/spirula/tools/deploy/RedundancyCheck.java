package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.host.setup.ClusterCommandClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that all PGs are active and clean and all daemons run, so that a host may be restarted. */
final class RedundancyCheck {
    private static final Set<String> NO_RECOVERY = Set.of("nobackfill", "norebalance", "norecover");

    private RedundancyCheck() {}

    /**
     * Returns why no daemon may be stopped now, or null. OSDs that are out do not count: their data is on other OSDs.
     */
    static @Nullable String problem(ClusterCommandClient cluster) {
        JsonNode status = cluster.run("status");
        JsonNode map = cluster.run("osd dump");
        List<String> problems = new ArrayList<>();
        long down = map.path("osds")
                .valueStream()
                .filter(osd -> osd.path("up").asInt() == 0 && osd.path("in").asInt() == 1)
                .count();
        if (down > 0) {
            problems.add(down + " OSDs are down");
        }
        int absent = status.path("monmap").path("num_mons").asInt()
                - status.path("quorum").size();
        if (absent > 0) {
            problems.add(absent + " monitors are not in the quorum");
        }
        for (JsonNode state : status.path("pgmap").path("pgs_by_state")) {
            String name = state.path("state_name").asText();
            // A clean placement group may also be scrubbing.
            if (!name.startsWith("active+clean")) {
                problems.add(state.path("count").asInt() + " placement groups are " + name);
            }
        }
        for (JsonNode daemon : status.path("fsmap").path("by_rank")) {
            String state = daemon.path("status").asText();
            if (!state.equals("up:active") && !state.equals("up:standby-replay")) {
                problems.add("mds." + daemon.path("name").asText() + " is " + state);
            }
        }
        boolean hasProblems = !problems.isEmpty();
        for (JsonNode set : map.path("flags_set")) {
            String flag = set.asText();
            // With noup, an OSD that is stopped would not return.
            if (flag.equals("noup") || hasProblems && NO_RECOVERY.contains(flag)) {
                problems.add("the flag " + flag + " is set ('ceph osd unset " + flag + "')");
            }
        }
        return problems.isEmpty() ? null : String.join(", ", problems);
    }
}
