package io.spirula.host.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** Compares an OSD's CRUSH weight with the size of its disk. Both are in TiB. */
public record DiskWeight(ClusterCommandClient cluster, int osd) {
    /** Disks of one nominal size differ a little, which is no reason to move data between OSDs. */
    private static final double TOLERANCE = 0.01;

    private static final double KIB_PER_TIB = 1 << 30;
    private static final double LEAST_WEIGHT = 0.0001;

    /** Returns the OSD's CRUSH weight, or 0 if it has none. */
    public double weight() {
        return find(cluster.run("osd tree").path("nodes"), "id")
                .path("crush_weight")
                .asDouble();
    }

    /** Returns the size that the OSD has reported since its last start. An earlier report may be of a former disk. */
    public OptionalDouble size() {
        JsonNode entry = find(cluster.run("osd dump").path("osds"), "osd");
        JsonNode report = find(
                cluster.run("pg dump", Map.of("dumpcontents", List.of("osds"))).path("osd_stats"), "osd");
        return entry.path("up").asInt() == 1
                        && report.path("up_from").asLong()
                                >= entry.path("up_from").asLong()
                        && report.path("kb").asLong() > 0
                ? OptionalDouble.of(report.path("kb").asLong() / KIB_PER_TIB)
                : OptionalDouble.empty();
    }

    /** Makes a size the OSD's weight. Returns false if it had about that weight. */
    public boolean follow(double size) {
        double wanted = Math.max(LEAST_WEIGHT, Math.round(size / LEAST_WEIGHT) * LEAST_WEIGHT);
        if (Math.abs(weight() - wanted) <= Math.max(TOLERANCE * wanted, LEAST_WEIGHT / 2)) {
            return false;
        }
        cluster.run("osd crush reweight", Map.of("name", "osd." + osd, "weight", wanted));
        return true;
    }

    private JsonNode find(JsonNode list, String field) {
        return list.valueStream()
                .filter(one -> one.path(field).asInt(-1) == osd)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
