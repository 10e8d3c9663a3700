package io.spirula.tools.vstart;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The state of a cluster that is starting. Distinguishes temporary problems from permanent ones, such as flags that an
 * operator has set.
 *
 * @param status the answer to {@code status}
 * @param osdDump the answer to {@code osd dump}
 */
record ClusterStartupStatus(JsonNode status, JsonNode osdDump) {
    private static final String NO_UP = "noup";
    /** Matches the transient PG states, which end by themselves when all daemons run. */
    private static final Pattern PASSING = Pattern.compile(".*(unknown|creating|peering|activating|stale).*");

    /**
     * Returns a message for each of the given daemons that is still expected to join the cluster. Omits daemons that
     * cannot join, such as OSDs under {@code noup}.
     */
    List<String> awaited(Collection<String> daemons) {
        List<String> awaited = new ArrayList<>();
        for (String name : daemons) {
            if (name.startsWith("osd.") && !isUp(name.substring("osd.".length())) && !mayBeHeldDown()) {
                awaited.add(name + " is not up yet");
            } else if (name.startsWith("mon.") && !isInQuorum(name.substring("mon.".length()))) {
                awaited.add(name + " is not in the quorum yet");
            }
        }
        return awaited;
    }

    private boolean isInQuorum(String id) {
        return status.path("quorum_names")
                .valueStream()
                .anyMatch(name -> name.asText().equals(id));
    }

    private boolean isUp(String id) {
        return osdDump.path("osds")
                .valueStream()
                .anyMatch(osd ->
                        osd.path("osd").asText().equals(id) && osd.path("up").asInt() == 1);
    }

    /** Returns whether {@code noup} is set for all OSDs, for single ones, for CRUSH nodes or for device classes. */
    private boolean mayBeHeldDown() {
        Stream<JsonNode> general =
                Stream.of("flags_set", "crush_node_flags", "device_class_flags").map(osdDump::path);
        Stream<JsonNode> single = osdDump.path("osds").valueStream().map(osd -> osd.path("state"));
        return Stream.concat(general, single).anyMatch(flags -> flags.toString().contains(NO_UP));
    }

    /**
     * Returns whether the cluster is still changing, because its monitors, its manager or its placement groups are not
     * ready.
     */
    boolean isSettling() {
        JsonNode checks = status.path("health").path("checks");
        Stream<JsonNode> states = status.path("pgmap").path("pgs_by_state").valueStream();
        return checks.has("MON_DOWN")
                || checks.has("MGR_DOWN")
                || states.anyMatch(state ->
                        PASSING.matcher(state.path("state_name").asText()).matches());
    }

    /**
     * Returns the problems that may end automatically: failed health checks, except those about settings, and placement
     * groups that are not clean.
     */
    List<String> troubles() {
        List<String> troubles = summaries(true);
        for (JsonNode state : status.path("pgmap").path("pgs_by_state")) {
            String name = state.path("state_name").asText();
            if (!name.startsWith("active+clean")) {
                troubles.add(state.path("count").asInt() + " placement groups are " + name);
            }
        }
        return troubles;
    }

    /** Returns the summaries of the cluster's health checks. */
    List<String> complaints() {
        return summaries(false);
    }

    private List<String> summaries(boolean withoutSettings) {
        List<String> summaries = new ArrayList<>();
        status.path("health").path("checks").properties().forEach(check -> {
            String code = check.getKey();
            boolean setting = code.equals("OSDMAP_FLAGS") || code.equals("OSD_FLAGS");
            // The settings of pools do not affect whether the cluster works.
            if (!code.startsWith("POOL_")
                    && !check.getValue().path("muted").asBoolean()
                    && !(withoutSettings && setting)) {
                summaries.add(check.getValue().path("summary").path("message").asText());
            }
        });
        return summaries;
    }
}
