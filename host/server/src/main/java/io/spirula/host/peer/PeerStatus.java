package io.spirula.host.peer;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.Json;
import java.util.List;

/**
 * The status that a server reports to its peers.
 *
 * @param isEmpty whether it has examined all its disks, has found them empty, and is not joining a cluster
 * @param first the host that its own list names first
 * @param fsid the cluster of its disks; empty if they have none, or have yet to be examined
 * @param monitors the addresses of the monitors that it runs, as entries of {@code mon_host}
 * @param isServing whether it reaches a quorum and answers clients
 * @param hasCaughtUp whether its daemons have all that the cluster needs to do without another server
 */
public record PeerStatus(
        boolean isEmpty, String first, String fsid, List<String> monitors, boolean isServing, boolean hasCaughtUp) {
    Json toJson() {
        return Json.object()
                .put("empty", isEmpty)
                .put("first", first)
                .put("fsid", fsid)
                .put("monitors", monitors)
                .put("serving", isServing)
                .put("caught_up", hasCaughtUp);
    }

    static PeerStatus of(JsonNode json) {
        return new PeerStatus(
                json.path("empty").asBoolean(),
                json.path("first").asText(),
                json.path("fsid").asText(),
                json.path("monitors").valueStream().map(JsonNode::asText).toList(),
                json.path("serving").asBoolean(),
                json.path("caught_up").asBoolean());
    }
}
