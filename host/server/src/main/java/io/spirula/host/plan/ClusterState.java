package io.spirula.host.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.env.Futures;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.Uuid;
import io.spirula.crush.CrushMap;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.CommandResult;
import io.spirula.librados.RadosException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Everything from which a server decides.
 *
 * @param monitors the addresses of the monitors by name, in the order of their ranks
 * @param quorum the names of the monitors in the quorum, in the same order
 * @param records what the servers keep in the monitors' config-key store below {@link #RECORDS}
 * @param actingSizes by pool, the number of complete copies or shards that each of its PGs has at least. Empty unless
 *     {@link PoolPlan#awaitsPgs} is true
 * @param rawBytes the space that all pools use, with their copies and shards; 0 unless there are several hosts
 */
public record ClusterState(
        OsdMap map,
        Map<String, EntityAddr> monitors,
        List<String> quorum,
        Map<String, String> records,
        Map<Long, Integer> actingSizes,
        long rawBytes) {
    /** The start of the keys of the servers' records. */
    public static final String RECORDS = "server/";

    /** Reads the state from a cluster. */
    public static CompletableFuture<ClusterState> read(AsyncRados rados) {
        // The map is read last, so that it has every OSD that a record or a monitor's name refers to.
        return ask(rados, ClusterCommand.of("quorum_status"))
                .thenCompose(status -> ask(rados, ClusterCommand.of("config-key dump", "key", RECORDS))
                        .thenCompose(keys -> ClusterAccess.latestOsdMap(rados).thenApply(map -> of(map, status, keys))))
                .thenCompose(state -> PoolPlan.awaitsPgs(state)
                        ? withPgsIfReported(rados, state)
                        : CompletableFuture.completedFuture(state))
                .thenCompose(state -> HostWeights.of(state).hosts().size() > 1
                        ? ask(rados, ClusterCommand.of("df")).thenApply(state::withUsage)
                        : CompletableFuture.completedFuture(state));
    }

    /** Leaves the PGs out while no manager answers. Only the plans that need them then wait. */
    private static CompletableFuture<ClusterState> withPgsIfReported(AsyncRados rados, ClusterState state) {
        return PgSummary.read(rados)
                .thenApply(state::withPgs)
                .exceptionallyCompose(error -> Futures.cause(error) instanceof RadosException
                        ? CompletableFuture.completedFuture(state)
                        : CompletableFuture.failedFuture(error));
    }

    static CompletableFuture<JsonNode> ask(AsyncRados rados, ClusterCommand command) {
        return rados.monCommand(command.json()).thenApply(ClusterState::parse);
    }

    /**
     * Parses the output of a command.
     *
     * @throws RadosException if the command has failed
     */
    public static JsonNode parse(CommandResult result) {
        try {
            return Jackson.mapper().readTree(result.orThrow().output().toReadOnlyArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ClusterState of(OsdMap map, JsonNode status, JsonNode keys) {
        Map<String, EntityAddr> monitors = new LinkedHashMap<>();
        for (JsonNode monitor : status.at("/monmap/mons")) {
            String address = "v2:" + monitor.at("/public_addrs/addrvec/0/addr").asText();
            monitors.put(
                    monitor.path("name").asText(),
                    MonHostParser.parse(address).getFirst().front());
        }
        Map<String, String> records = new TreeMap<>();
        keys.forEachEntry((key, value) -> records.put(key.substring(RECORDS.length()), value.asText()));
        List<String> quorum =
                status.path("quorum_names").valueStream().map(JsonNode::asText).toList();
        return new ClusterState(map, monitors, quorum, records, Map.of(), 0);
    }

    private ClusterState withPgs(List<PgSummary> pgs) {
        Map<Long, Integer> sizes = new TreeMap<>();
        pgs.forEach(pg -> sizes.merge(pg.id().pool(), pg.completeMembers(), Math::min));
        return new ClusterState(map, monitors, quorum, records, sizes, rawBytes);
    }

    private ClusterState withUsage(JsonNode df) {
        long bytes = df.path("pools")
                .valueStream()
                .mapToLong(pool -> pool.at("/stats/bytes_used").asLong())
                .sum();
        return new ClusterState(map, monitors, quorum, records, actingSizes, bytes);
    }

    /** Returns the disks of all servers, including those that are missing or wait for their replacement. */
    public List<KnownDisk> disks() {
        return IntStream.range(0, map.maxOsd())
                .filter(map::exists)
                .mapToObj(osd -> KnownDisk.parse(osd, records.getOrDefault(KnownDisk.RECORDS + osd, "")))
                .flatMap(Optional::stream)
                .filter(disk -> isDestroyed(disk.osd()) || hasOsd(disk.osd(), disk.uuid()))
                .toList();
    }

    public boolean hasOsd(int osd, Uuid uuid) {
        return map.exists(osd) && map.osd(osd).uuid().equals(uuid);
    }

    public boolean isDestroyed(int osd) {
        return map.osd(osd).has(OsdState.DESTROYED);
    }

    /** Returns the name of an OSD's host in the CRUSH map, or an empty string. */
    public String hostOf(int osd) {
        CrushMap crush = map.crushMap();
        var parent = crush.parent(osd);
        return parent == null || parent.type() != crush.typeId("host")
                ? ""
                : String.valueOf(crush.itemName(parent.id()));
    }

    /** Returns an OSD's CRUSH weight, in which 0x10000 is one TiB. */
    long weightOf(int osd) {
        return Objects.requireNonNullElse(map.crushMap().itemWeight(osd), 0);
    }

    /** Returns the servers that have the monitors. */
    public List<String> monitorHosts() {
        return disks().stream()
                .filter(disk -> monitors.containsKey(disk.monitor()))
                .map(KnownDisk::host)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the disks whose OSDs are up. */
    public List<KnownDisk> runningDisks() {
        return disks().stream().filter(disk -> map.isUp(disk.osd())).toList();
    }

    Optional<KnownDisk> diskOf(String monitor) {
        return disks().stream().filter(disk -> disk.monitor().equals(monitor)).findFirst();
    }

    /** Returns whether this host changes the cluster for all servers: it has their first monitor in the quorum. */
    public boolean isCoordinator(String host) {
        return quorum.stream()
                .flatMap(monitor -> diskOf(monitor).stream())
                .limit(1)
                .anyMatch(disk -> disk.host().equals(host));
    }

    /** Returns whether a host's daemons must not run. */
    public boolean isInMaintenance(String host) {
        String key = HostMaintenance.KEYS.substring(RECORDS.length()) + host;
        return HostMaintenance.parse(records.getOrDefault(key, ""))
                .filter(record -> record.phase() == HostMaintenance.Phase.ENTERED)
                .isPresent();
    }

    /** Returns whether the monitors would keep their quorum without those of all servers in maintenance. */
    public boolean hasQuorumBesideMaintenance() {
        long others = quorum.stream()
                .filter(name -> diskOf(name)
                        .filter(disk -> isInMaintenance(disk.host()))
                        .isEmpty())
                .count();
        return others > monitors.size() / 2;
    }

    /** Returns the monitors' addresses as a value of {@code mon_host}. */
    public String monHost() {
        return monHost(monitors.values());
    }

    /** Returns addresses as a value of {@code mon_host}. */
    public static String monHost(Collection<EntityAddr> addresses) {
        return addresses.stream()
                .map(address -> "[v2:" + address.hostPort() + "]")
                .collect(Collectors.joining(","));
    }

    public boolean hasFileSystem() {
        return map.pools().values().stream()
                .anyMatch(pool -> pool.applications().containsKey("cephfs"));
    }
}
