package io.spirula.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.types.Uuid;
import io.spirula.host.plan.ClusterCommand;
import io.spirula.host.plan.KnownDisk;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster whose state follows the commands and scripts that it gets. The hosts h1 to h3 have a monitor and two OSDs
 * each. Data moves, and servers act, only while a command waits. A step that endangers data fails the test.
 */
final class ModelCluster {
    static final String NEW_DISK = uuid(99);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> HOSTS = List.of("h1", "h2", "h3");

    /** An OSD, with the state of its disk and its process. */
    static final class Osd {
        String host = "";
        String uuid = "";
        boolean isUp;
        boolean isDead;
        boolean isMounted;
        boolean hasStore = true;
        double weight;
        double tebibytes = 1;
        int pgs;

        @Override
        public String toString() {
            return List.of(host, uuid, isUp, isMounted, weight).toString();
        }
    }

    final TreeMap<Integer, Osd> osds = new TreeMap<>();
    final Map<String, String> keys = new TreeMap<>();
    final Set<String> noout = new TreeSet<>();
    final Set<String> lost = new TreeSet<>();

    /** The hosts whose daemons are stopped on purpose. */
    final Set<String> stopped = new TreeSet<>();

    /** The hosts of the monitors, by their names. */
    final Map<String, String> monitors = new TreeMap<>();

    final Set<String> gateways = new TreeSet<>();
    final Set<String> crashes = new TreeSet<>();
    final Map<String, Object> forecast = new HashMap<>();

    /** The reasons with which the cluster refuses commands. */
    final Map<String, String> refusals = new HashMap<>();

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    final Deployment deployment =
            new Deployment(this::answer, ModelHost::new, new PrintStream(printed, true, UTF_8), this::pause);

    private final boolean hasServers;
    private int stepsLeft = Integer.MAX_VALUE;

    ModelCluster(boolean hasServers) {
        this.hasServers = hasServers;
        for (int id = 0; id < 6; id++) {
            Osd osd = new Osd();
            osd.host = HOSTS.get(id / 2);
            osd.uuid = uuid(id);
            osd.isUp = true;
            osd.isMounted = !hasServers;
            osd.weight = 1;
            osd.pgs = 2;
            osds.put(id, osd);
            KnownDisk disk = new KnownDisk(id, Uuid.parse(osd.uuid), osd.host, "sd" + id, "/mnt/disk" + id);
            if (hasServers) {
                ClusterCommand record = disk.register();
                answer(record.prefix(), record.arguments());
            } else {
                keys.put("spirula/host/" + osd.host, osd.host);
            }
            if (id % 2 == 0) {
                monitors.put(hasServers ? disk.monitor() : osd.host, osd.host);
            }
        }
    }

    static String uuid(int disk) {
        return "%08d-0000-4000-8000-000000000000".formatted(disk + 1);
    }

    /** Interrupts a command before each of its steps in turn, runs it again, and compares with an undisturbed run. */
    static ModelCluster completedAfterAnyInterruption(Supplier<ModelCluster> start, Consumer<Deployment> command) {
        ModelCluster expected = start.get();
        command.accept(expected.deployment);
        for (int steps = 0; ; steps++) {
            ModelCluster cluster = start.get();
            cluster.stepsLeft = steps;
            boolean wasInterrupted = false;
            try {
                command.accept(cluster.deployment);
            } catch (CancellationException e) {
                wasInterrupted = true;
            }
            cluster.stepsLeft = Integer.MAX_VALUE;
            IntStream.range(0, steps % 2).forEach(_ -> cluster.pause());
            command.accept(cluster.deployment);
            assertThat(cluster.state()).as("after %d steps", steps).isEqualTo(expected.state());
            if (!wasInterrupted) {
                return expected;
            }
        }
    }

    String state() {
        return List.of(osds, keys, noout, stopped, monitors, crashes).toString();
    }

    String printed() {
        return printed.toString(UTF_8);
    }

    Osd osd(Object id) {
        return Objects.requireNonNull(osds.get(Integer.valueOf(id.toString().replace("osd.", ""))));
    }

    ModelCluster withDead(int id) {
        osd(id).isDead = true;
        osd(id).isUp = false;
        crashes.add("osd." + id);
        return this;
    }

    private void step() {
        if (stepsLeft-- == 0) {
            throw new CancellationException();
        }
    }

    private void pause() {
        step();
        osds.values().stream().filter(osd -> osd.weight == 0 && osd.pgs > 0).forEach(osd -> osd.pgs--);
        if (hasServers) {
            for (String host : HOSTS) {
                setStopped(
                        host, keys.getOrDefault(HostMaintenance.KEYS + host, "").startsWith("entered"));
            }
            osds.forEach((id, osd) -> {
                if (osd.uuid.equals(keys.get("server/retired/" + id))) {
                    if (!osd.isUp) {
                        monitors.remove(KnownDisk.monitorName(Uuid.parse(osd.uuid)));
                    }
                    stop(osd);
                }
                if (osd.uuid.equals(Uuid.ZERO.toString())
                        && !osd.isDead
                        && keys.remove("server/erase/" + uuid(id)) != null) {
                    erase(osd);
                }
            });
        }
    }

    private void setStopped(String host, boolean isStopped) {
        if (isStopped ? stopped.add(host) : !lost.contains(host) && stopped.remove(host)) {
            osds.values().stream()
                    .filter(osd -> osd.host.equals(host))
                    .forEach(osd -> osd.isUp = !isStopped && !osd.isDead);
        }
    }

    private static void erase(Osd osd) {
        assertThat(osd.isUp || osd.pgs > 0)
                .as("the erasure of a store that is needed")
                .isFalse();
        osd.hasStore = false;
    }

    private static void stop(Osd osd) {
        assertThat(osd.isUp && osd.pgs > 0).as("a stop that costs PGs a copy").isFalse();
        osd.isUp = false;
    }

    private JsonNode answer(String prefix, Map<String, Object> arguments) {
        step();
        if (refusals.containsKey(prefix)) {
            throw new DeployException(String.valueOf(refusals.get(prefix)));
        }
        return JSON.valueToTree(
                prefix.startsWith("config-key") ? keyCommand(prefix, arguments) : command(prefix, arguments));
    }

    private Object keyCommand(String prefix, Map<String, Object> arguments) {
        String key = String.valueOf(arguments.get("key"));
        if (prefix.endsWith("set")) {
            keys.put(key, String.valueOf(arguments.get("val")));
        } else if (prefix.endsWith("rm")) {
            keys.remove(key);
        }
        Map<String, String> found = new TreeMap<>(keys);
        found.keySet().removeIf(one -> !one.startsWith(key));
        return found;
    }

    private Object command(String prefix, Map<String, Object> arguments) {
        List<?> ids = (List<?>) arguments.getOrDefault("ids", arguments.getOrDefault("who", List.of()));
        Object id = arguments.getOrDefault("id", "");
        switch (prefix) {
            case "osd crush reweight" ->
                osd(String.valueOf(arguments.get("name"))).weight =
                        Double.parseDouble(String.valueOf(arguments.get("weight")));
            case "osd safe-to-destroy" ->
                refuseIf(ids.stream().anyMatch(one -> osd(one).pgs > 0), "pgs currently mapped");
            case "osd destroy", "osd purge" -> {
                Osd osd = osd(id);
                refuseIf(osd.isUp, "is not down");
                assertThat(monitors).doesNotContainKey(KnownDisk.monitorName(Uuid.parse(osd.uuid)));
                osd.uuid = Uuid.ZERO.toString();
                if (prefix.endsWith("purge")) {
                    osds.values().remove(osd);
                }
            }
            case "osd new" -> {
                int free = IntStream.iterate(0, next -> next + 1)
                        .filter(next ->
                                !osds.containsKey(next) || osd(next).uuid.equals(NEW_DISK))
                        .findFirst()
                        .orElseThrow();
                int number = id instanceof Integer wanted ? wanted : free;
                osds.computeIfAbsent(number, _ -> new Osd()).uuid = NEW_DISK;
                return Map.of("osdid", number);
            }
            case "osd set-group" -> noout.add(ids.getFirst().toString());
            case "osd unset-group" -> noout.remove(ids.getFirst().toString());
            case "mon ok-to-stop" ->
                refuseIf(quorum().filter(name -> !ids.contains(name)).count() < 2, "not enough monitors");
            case "crash archive" -> crashes.remove(id.toString());
            default -> {
                return query(prefix);
            }
        }
        return Map.of();
    }

    private static void refuseIf(boolean condition, String reason) {
        if (condition) {
            throw new DeployException(reason);
        }
    }

    private Stream<String> quorum() {
        return monitors.keySet().stream().filter(name -> !stopped.contains(monitors.get(name)));
    }

    private Object query(String prefix) {
        List<Object> rows = new ArrayList<>();
        osds.forEach((id, osd) -> rows.add(Map.of(
                "osd",
                id,
                "id",
                id,
                "uuid",
                osd.uuid,
                "up",
                osd.isUp ? 1 : 0,
                "state",
                List.of(osd.uuid.equals(Uuid.ZERO.toString()) ? "destroyed" : "exists"),
                "crush_weight",
                osd.weight,
                "kb",
                (long) (osd.tebibytes * (1 << 30)))));
        Map<String, Object> flags = new TreeMap<>();
        noout.forEach(host -> flags.put(host, List.of("noout")));
        return switch (prefix) {
            case "osd dump" ->
                Map.of(
                        "osds",
                        rows,
                        "crush_node_flags",
                        flags,
                        "backfillfull_ratio",
                        0.9,
                        "pools",
                        List.of(Map.of("pool", 1, "pool_name", "data", "size", 3)));
            case "pg dump" -> Map.of("osd_stats", rows);
            case "osd tree" -> {
                for (String host : HOSTS) {
                    List<Integer> children = osds.keySet().stream()
                            .filter(id -> osd(id).host.equals(host))
                            .toList();
                    rows.add(Map.of("type", "host", "name", host, "children", children));
                }
                yield Map.of("nodes", rows);
            }
            case "mon dump" ->
                Map.of(
                        "mons",
                        monitors.keySet().stream()
                                .map(name -> Map.of("name", name))
                                .toList());
            case "mon metadata" ->
                monitors.entrySet().stream()
                        .map(monitor -> Map.of("name", monitor.getKey(), "hostname", monitor.getValue()))
                        .toList();
            case "quorum_status" -> Map.of("quorum_names", quorum().toList());
            case "rgw gateway ls" ->
                gateways.stream()
                        .map(host -> Map.of("name", host, "host", host + ".example.org", "up", !stopped.contains(host)))
                        .toList();
            case "crash ls-new" ->
                crashes.stream()
                        .map(name -> Map.of("entity_name", name, "crash_id", name))
                        .toList();
            case "what-if" -> forecast;
            case "auth get-or-create-key" -> Map.of("key", "AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==");
            default -> Map.of();
        };
    }

    private final class ModelHost implements Host {
        private final String name;

        ModelHost(String name) {
            this.name = name;
        }

        @Override
        public ScriptResult run(String script) {
            step();
            if (lost.contains(name)) {
                return new ScriptResult(ScriptResult.UNREACHABLE, "", "connection timed out");
            }
            String text = script.substring(script.indexOf("\n# shellcheck"));
            HostScript kind = Stream.of(HostScript.values())
                    .filter(one -> one.with().endsWith(text))
                    .findFirst()
                    .orElseThrow();
            String[] words =
                    script.lines().findFirst().orElseThrow().replace("'", "").split(" ", -1);
            switch (kind) {
                case STOP_OSD -> stop(osd(words[2]));
                case ERASE_OSD -> {
                    if (!osd(words[2]).isDead) {
                        erase(osd(words[2]));
                        return new ScriptResult(0, "erased", "");
                    }
                }
                case RELEASE_OSD -> osd(words[2]).isMounted = false;
                case ENTER_MAINTENANCE, EXIT_MAINTENANCE -> setStopped(name, kind == HostScript.ENTER_MAINTENANCE);
                case START_OSD -> {
                    Osd osd = osd(words[5]);
                    osd.tebibytes = 2;
                    osd.weight = osd.host.isEmpty() ? osd.tebibytes : osd.weight;
                    osd.host = name;
                    osd.isUp = true;
                    osd.isMounted = true;
                }
                default -> {}
            }
            return new ScriptResult(0, kind == HostScript.PREPARE_OSD ? NEW_DISK : name, "");
        }

        @Override
        public ScriptResult copy(Path file, String target) {
            throw new UnsupportedOperationException();
        }
    }
}
