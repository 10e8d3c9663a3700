package io.spirula.mgr.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.env.Futures;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdState;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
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
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Everything from which the plans decide. It is immutable, and any thread may use it. */
public final class ClusterState {
    /** The start of the keys of the servers' records. */
    public static final String RECORDS = MonitorStateSnapshot.HOSTS_PREFIX;

    private final OsdMap map;
    private final Map<String, EntityAddr> monitors;
    private final List<String> quorum;
    private final Map<String, String> records;
    private final Map<Long, Integer> actingSizes;
    private final long rawBytes;
    private volatile @Nullable List<KnownDisk> disks;
    private volatile @Nullable Map<Integer, String> devices;
    private volatile @Nullable SortedMap<String, HostRecord> hosts;

    public ClusterState(
            OsdMap map,
            Map<String, EntityAddr> monitors,
            List<String> quorum,
            Map<String, String> records,
            Map<Long, Integer> actingSizes,
            long rawBytes) {
        this.map = map;
        this.monitors = monitors;
        this.quorum = quorum;
        this.records = records;
        this.actingSizes = actingSizes;
        this.rawBytes = rawBytes;
    }

    public OsdMap map() {
        return map;
    }

    /** Returns the addresses of the monitors by name, in the order of their ranks. */
    public Map<String, EntityAddr> monitors() {
        return monitors;
    }

    /** Returns the names of the monitors in the quorum, in the same order. */
    public List<String> quorum() {
        return quorum;
    }

    /** Returns the entries of the monitors' config-key store below {@link #RECORDS}. */
    public Map<String, String> records() {
        return records;
    }

    /**
     * Returns, by pool, the number of complete copies or shards that each of its PGs has at least. Empty unless
     * {@link PoolPlan#awaitsPgs} is true.
     */
    public Map<Long, Integer> actingSizes() {
        return actingSizes;
    }

    /** Returns the space that all pools use, with their copies and shards; 0 unless there are several hosts. */
    public long rawBytes() {
        return rawBytes;
    }

    @SuppressWarnings("ReferenceEquality") // A follower replaces its records only when they change.
    boolean isSameAs(ClusterState other) {
        return map.epoch() == other.map.epoch()
                && records == other.records
                && monitors.equals(other.monitors)
                && quorum.equals(other.quorum);
    }

    /** Reads the whole state from a cluster. Its cost grows with the cluster, so nothing may poll it. */
    public static CompletableFuture<ClusterState> read(AsyncRados rados) {
        // The map is read last, so that it has every OSD that a record or a monitor's name refers to.
        return ask(rados, ClusterCommand.of("quorum_status"))
                .thenCompose(status -> ask(rados, ClusterCommand.of("config-key dump", "key", RECORDS))
                        .thenCompose(keys ->
                                ClusterAccess.latestOsdMap(rados).thenApply(map -> of(map, status, recordsIn(keys)))))
                .thenCompose(state -> state.withReports(rados));
    }

    /** Adds {@link #actingSizes} and {@link #rawBytes}, as far as the plans need them. */
    CompletableFuture<ClusterState> withReports(AsyncRados rados) {
        return (PoolPlan.awaitsPgs(this) ? withPgsIfReported(rados, this) : CompletableFuture.completedFuture(this))
                .thenCompose(state -> HostWeights.of(state).hosts().size() > 1
                        ? ask(rados, ClusterCommand.of("df")).thenApply(state::withUsage)
                        : CompletableFuture.completedFuture(state));
    }

    private static Map<String, String> recordsIn(JsonNode keys) {
        Map<String, String> records = new TreeMap<>();
        keys.forEachEntry((key, value) -> records.put(key.substring(RECORDS.length()), value.asText()));
        return records;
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

    static ClusterState of(OsdMap map, JsonNode status, Map<String, String> records) {
        Map<String, EntityAddr> monitors = new LinkedHashMap<>();
        for (JsonNode monitor : status.at("/monmap/mons")) {
            String address = "v2:" + monitor.at("/public_addrs/addrvec/0/addr").asText();
            monitors.put(
                    monitor.path("name").asText(),
                    MonHostParser.parse(address).getFirst().front());
        }
        List<String> quorum =
                status.path("quorum_names").valueStream().map(JsonNode::asText).toList();
        return new ClusterState(map, monitors, quorum, records, Map.of(), 0);
    }

    public ClusterState withPgs(List<PgSummary> pgs) {
        Map<Long, Integer> sizes = new TreeMap<>();
        pgs.forEach(pg -> sizes.merge(pg.id().pool(), pg.completeMembers(), Math::min));
        return new ClusterState(map, monitors, quorum, records, sizes, rawBytes);
    }

    /** Returns the state that storing a record would make. */
    public ClusterState withRecord(String key, String value) {
        Map<String, String> changed = new TreeMap<>(records);
        changed.put(key, value);
        return new ClusterState(map, monitors, quorum, changed, actingSizes, rawBytes);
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
        List<KnownDisk> all = disks;
        if (all == null) {
            all = IntStream.range(0, map.maxOsd())
                    .filter(map::exists)
                    .mapToObj(this::recordedDisk)
                    .flatMap(Optional::stream)
                    .filter(disk -> isDestroyed(disk.osd()) || hasOsd(disk.osd(), disk.uuid()))
                    .toList();
            disks = all;
        }
        return all;
    }

    /** Returns a name for the OSD of each of {@link #disks}, which those share that may fail together. */
    public Map<Integer, String> devices() {
        Map<Integer, String> all = devices;
        if (all == null) {
            all = Map.copyOf(KnownDisk.devices(disks()));
            devices = all;
        }
        return all;
    }

    /** Returns the record of an id's disk, whose OSD may have left the map. */
    public Optional<KnownDisk> recordedDisk(int osd) {
        return KnownDisk.parse(osd, records.getOrDefault(KnownDisk.RECORDS + osd, ""));
    }

    /** Returns whether each host with disks has a record, which no server of release 0.2 gets. */
    public boolean haveAllServersReported() {
        return !disks().isEmpty() && disks().stream().allMatch(disk -> hosts().containsKey(disk.host()));
    }

    public Optional<KnownDisk> disk(int osd) {
        return disks().stream().filter(disk -> disk.osd() == osd).findFirst();
    }

    /** Returns the records of all hosts by name, including those that are gone. */
    public SortedMap<String, HostRecord> hosts() {
        SortedMap<String, HostRecord> all = hosts;
        if (all == null) {
            all = Collections.unmodifiableSortedMap(
                    below(HostRecord.RECORDS, text -> RecordJson.decode(HostRecord.class, text)));
            hosts = all;
        }
        return all;
    }

    public HostRecord host(String name) {
        return hosts().getOrDefault(name, HostRecord.NEW);
    }

    public List<DiskRemoval> removals() {
        return List.copyOf(below(DiskRemoval.RECORDS, text -> RecordJson.decode(DiskRemoval.class, text))
                .values());
    }

    public Optional<DiskRemoval> removal(int osd) {
        return RecordJson.decode(DiskRemoval.class, records.get(DiskRemoval.RECORDS + osd));
    }

    /** Returns the records of the hosts in maintenance by name. */
    public SortedMap<String, HostMaintenance> maintenances() {
        return below(HostMaintenance.RECORDS, HostMaintenance::parse);
    }

    public Upgrade upgrade() {
        return RecordJson.decode(Upgrade.class, records.get(Upgrade.RECORD)).orElse(Upgrade.IDLE);
    }

    private <T> SortedMap<String, T> below(String prefix, Function<String, Optional<T>> parser) {
        SortedMap<String, T> found = new TreeMap<>();
        records.forEach((key, text) -> {
            if (key.startsWith(prefix)) {
                parser.apply(text).ifPresent(value -> found.put(key.substring(prefix.length()), value));
            }
        });
        return found;
    }

    /** Returns the OSD with a uuid. */
    public OptionalInt osdOf(Uuid uuid) {
        return IntStream.range(0, map.maxOsd()).filter(osd -> hasOsd(osd, uuid)).findFirst();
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
    public long weightOf(int osd) {
        return Objects.requireNonNullElse(map.crushMap().itemWeight(osd), 0);
    }

    /** Returns the servers that have the monitors. */
    public List<String> monitorHosts() {
        return monitors.keySet().stream()
                .flatMap(name -> hostOfMonitor(name).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the disks whose OSDs are up. */
    public List<KnownDisk> runningDisks() {
        return disks().stream().filter(disk -> map.isUp(disk.osd())).toList();
    }

    Optional<KnownDisk> diskOf(String monitor) {
        return KnownDisk.isMonitorName(monitor)
                ? disks().stream()
                        .filter(disk -> disk.monitor().equals(monitor))
                        .findFirst()
                : Optional.empty();
    }

    /** Returns the server that has a monitor, or nothing if the operator runs it. */
    public Optional<String> hostOfMonitor(String monitor) {
        return host(monitor).hasHome() ? Optional.of(monitor) : diskOf(monitor).map(KnownDisk::host);
    }

    /** Returns whether a host has the leading monitor, and with it the active manager. */
    public boolean hasManager(String host) {
        return !quorum.isEmpty() && hostOfMonitor(quorum.getFirst()).equals(Optional.of(host));
    }

    /** Returns whether a host's daemons must not run. */
    public boolean isInMaintenance(String host) {
        return HostMaintenance.parse(records.getOrDefault(HostMaintenance.RECORDS + host, ""))
                .filter(record -> record.phase() == HostMaintenance.Phase.ENTERED)
                .isPresent();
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
