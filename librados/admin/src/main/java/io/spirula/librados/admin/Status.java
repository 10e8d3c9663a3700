package io.spirula.librados.admin;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state of a cluster's daemons and placement groups. Ceph: {@code ceph status}.
 *
 * @param health the health, without the details of its checks
 * @param monitors the number of all monitors
 * @param quorum the names of the monitors in the quorum
 * @param osds the number of all OSDs
 * @param osdsUp the number of OSDs that run
 * @param osdsIn the number of OSDs on which data is placed
 * @param pgsByState the number of placement groups in each state, such as {@code active+clean}
 */
public record Status(
        Health health,
        int monitors,
        List<String> quorum,
        int osds,
        int osdsUp,
        int osdsIn,
        Map<String, Integer> pgsByState) {
    static Status decode(JsonValue json) {
        Map<String, Integer> states = new TreeMap<>();
        json.get("pgmap").list("pgs_by_state").forEach(pgs -> states.put(pgs.text("state_name"), pgs.count("count")));
        JsonValue osds = json.get("osdmap");
        return new Status(
                Health.decode(json.get("health")),
                json.get("monmap").count("num_mons"),
                json.list("quorum_names").stream().map(JsonValue::text).toList(),
                osds.count("num_osds"),
                osds.count("num_up_osds"),
                osds.count("num_in_osds"),
                Collections.unmodifiableMap(states));
    }
}
