package io.spirula.it.interop;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.PgId;
import io.spirula.it.guide.RunbookEntry;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.Rados;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Administers a Spirula cluster with upstream Ceph's ceph and rados, and waits for the results. Preparations and the
 * queries of waits use {@link OurCeph}.
 */
final class ClusterAdmin {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern CLEAN = Pattern.compile("active\\+clean(\\+[a-z_]*scrub[a-z+]*)?");

    private final VstartCluster cluster;

    ClusterAdmin(VstartCluster cluster) {
        this.cluster = cluster;
    }

    Shell.Result run(String program, String... words) {
        List<String> command = new ArrayList<>(List.of("/usr/bin/" + program));
        command.addAll(List.of(words));
        return cluster.shell().run(command);
    }

    /** Runs a command, which must succeed, and returns its output. */
    String ceph(String line) {
        return run("ceph", line.split(" ")).ok().out();
    }

    /** Runs a block of commands from the runbook's entry for a health check, and returns their output. */
    String runbook(String code, int block, Map<String, ?> names) throws IOException {
        return new RunbookEntry(code, cluster.shell()).run(block, names);
    }

    String rados(String line) {
        return run("rados", line.split(" ")).ok().out();
    }

    JsonNode json(String line) {
        try {
            return JSON.readTree(cluster.ceph(line + " -f json"));
        } catch (JsonProcessingException e) {
            throw new AssertionError(line, e);
        }
    }

    /** Sets an option in the monitors' configuration. */
    void configure(String who, String option, Object value) {
        cluster.ceph("config set " + who + " " + option + " " + value);
    }

    /** Creates a pool with a number of placement groups and replicas. */
    void createPool(String name, int pgs, int size, int minSize) {
        cluster.ceph("osd pool create " + name + " " + pgs + " " + pgs);
        cluster.ceph("osd pool set " + name + " size " + size);
        cluster.ceph("osd pool set " + name + " min_size " + minSize);
    }

    /** Returns the last reported states of the placement groups. A PG without a report is unknown. */
    Map<String, String> states() {
        TreeMap<String, String> states = new TreeMap<>();
        for (JsonNode pg : json("pg dump pgs_brief").path("pg_stats")) {
            states.put(pg.path("pgid").asText(), pg.path("state").asText());
        }
        return states;
    }

    String state(String pg) {
        return states().getOrDefault(pg, "");
    }

    void await(String pg, String what, Predicate<String> wanted) {
        Await.that(pg + " " + what, () -> state(pg), wanted);
    }

    /** Waits until all placement groups are clean on the OSDs that the newest map gives them. */
    void awaitClean() {
        try (Rados rados = Rados.builder().conf(cluster.conf()).connect()) {
            Await.that("all clean and in place", () -> unclean(ClusterAccess.latestOsdMap(rados)), String::isEmpty);
        }
    }

    private String unclean(OsdMap map) {
        Map<String, JsonNode> reports = new TreeMap<>();
        json("pg dump pgs_brief")
                .path("pg_stats")
                .forEach(pg -> reports.put(pg.path("pgid").asText(), pg));
        StringJoiner found = new StringJoiner("\n");
        map.pools().forEach((id, pool) -> {
            for (int seed = 0; seed < pool.pgNum(); seed++) {
                PgId pg = new PgId(id, seed);
                JsonNode report = reports.remove(pg.toString());
                if (report == null
                        || !CLEAN.matcher(report.path("state").asText()).matches()
                        || !report.path("acting")
                                .equals(JSON.valueToTree(map.pgToUpActing(pg).up()))) {
                    found.add(pg + ": " + report);
                }
            }
        });
        reports.keySet().forEach(pg -> found.add(pg + " is not in the map"));
        return found.toString();
    }

    void awaitUp(int osd, boolean up) {
        Await.that(
                "osd." + osd + (up ? " up" : " down"),
                () -> cluster.ceph("osd dump"),
                dump -> dump.matches("(?s).*\nosd\\." + osd + (up ? " up " : " down ") + ".*"));
    }

    void kill(int osd) throws IOException {
        cluster.kill("osd." + osd);
        awaitUp(osd, false);
    }

    void start(int osd) {
        cluster.vstart("start", "osd." + osd);
        awaitUp(osd, true);
    }

    /** Returns the explanation of a placement group's problems. */
    String explain(String pg) {
        return ceph("pg explain " + pg);
    }

    /** Writes objects of 4 KiB, which {@code rados bench seq} can verify. */
    void writeObjects(String pool, int count) {
        rados("bench -p " + pool + " 60 write -b 4096 -t 16 --max-objects " + count + " --no-cleanup");
    }

    /** Reads and verifies all objects. */
    void verifyObjects(String pool) {
        rados("bench -p " + pool + " 60 seq -t 16");
    }
}
