package io.spirula.mgr.stats;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.mgrlink.GatewayStatusKeys;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The clients that have registered with the manager as daemons of a service, such as {@code rbd-mirror}. The registry
 * is only in memory, because the daemons register again after a manager failover. Ceph: ServiceMap, and its upkeep in
 * mgr/DaemonServer.cc.
 */
public final class ServiceDaemonRegistry {
    /** The service name of RGW. Only clients whose caps allow managing pools may register for it. */
    public static final String GATEWAYS = "rgw";

    /** The service name of the hosts' servers, which {@code ceph status} leaves out. */
    public static final String SERVERS = "server";

    /**
     * The maximum total size of the names, metadata and status of all service daemons, in characters. Any client may
     * register, so without a limit a client could exhaust the manager's memory.
     */
    private static final long CHARACTERS_MAX = 16 << 20;

    private static final long CHARACTERS_OF_A_KEY_MAX = 1 << 20;

    /** The memory overhead, in characters, that is charged per daemon and per metadata or status entry. */
    private static final int OVERHEAD = 100;

    /** The time in which a gateway must report again after its connection has closed. It reports every 2 seconds. */
    private static final Duration RECONNECT_GRACE = Duration.ofSeconds(10);

    /**
     * The identity of a daemon in the service map: its service, such as {@code rbd-mirror}, and its name within that
     * service.
     */
    public record DaemonName(String service, String daemon) {}

    private record Daemon(
            EntityName key,
            long globalId,
            EntityAddr addr,
            long startEpoch,
            Instant started,
            Map<String, String> metadata,
            Map<String, String> status,
            Instant statusChanged,
            Instant seen,
            long seenNanos) {
        Daemon reporting(Map<String, String> state, Instant since, Clock clock) {
            return new Daemon(
                    key, globalId, addr, startEpoch, started, metadata, state, since, clock.now(), clock.nanoTime());
        }
    }

    /** A daemon's registration and its last report. */
    public record Registration(
            DaemonName name,
            EntityName key,
            long globalId,
            EntityAddr addr,
            Map<String, String> metadata,
            Map<String, String> status,
            Instant seen,
            long seenNanos) {}

    private final Clock clock;
    private final TreeMap<DaemonName, Daemon> daemons =
            new TreeMap<>(Comparator.comparing(DaemonName::service).thenComparing(DaemonName::daemon));
    private final Map<EntityName, Long> charactersByKey = new TreeMap<>();

    /** The monotonic times at which gateways lost their connections, if they have not reported since. */
    private final Map<DaemonName, Long> disconnected = new HashMap<>();

    private ManagerReport.@Nullable ServiceMap map;
    private long characters;
    private long epoch = 1;
    private Instant modified;

    public ServiceDaemonRegistry(Clock clock) {
        this.clock = clock;
        modified = clock.now();
    }

    /**
     * Adds a daemon to the service map, or replaces it. Returns false if that would exceed a size limit, or if another
     * cephx entity has registered the name.
     */
    public boolean register(
            DaemonName name,
            EntityName key,
            long globalId,
            EntityAddr addr,
            Map<String, String> metadata,
            Map<String, String> status) {
        Instant now = clock.now();
        Daemon old = daemons.get(name);
        if (old != null && !old.key.equals(key)) {
            return false;
        }
        map = null;
        if (old != null && old.globalId == globalId) {
            return put(
                    name,
                    new Daemon(
                            key,
                            globalId,
                            addr,
                            old.startEpoch,
                            old.started,
                            metadata,
                            status,
                            now,
                            now,
                            clock.nanoTime()));
        }
        boolean fits = put(
                name, new Daemon(key, globalId, addr, epoch + 1, now, metadata, status, now, now, clock.nanoTime()));
        if (fits) {
            changed();
        }
        return fits;
    }

    /**
     * Records a service daemon's beacon and status. Returns false if the sender is not registered under this name.
     *
     * @param status null if it has not changed
     */
    public boolean reported(DaemonName name, long globalId, @Nullable Map<String, String> status) {
        Daemon d = daemons.get(name);
        if (d == null || d.globalId != globalId) {
            return false;
        }
        Instant now = clock.now();
        return status != null && put(name, d.reporting(status, now, clock))
                || put(name, d.reporting(d.status, d.statusChanged, clock));
    }

    /** Removes a daemon from the service map when it shuts down, unless another instance has taken over its name. */
    public void unregister(DaemonName name, long globalId) {
        Daemon d = daemons.get(name);
        if (d != null && d.globalId == globalId) {
            remove(name);
        }
    }

    /** Notes that a daemon's connection has closed. A gateway then expires sooner, because it has probably ended. */
    public void disconnected(DaemonName name, long globalId) {
        Daemon d = daemons.get(name);
        if (d != null && d.globalId == globalId && name.service.equals(GATEWAYS)) {
            disconnected.putIfAbsent(name, clock.nanoTime());
        }
    }

    /** Removes the daemons that have not reported for some time. Ceph: mgr_service_beacon_grace. */
    public void expire(Duration grace) {
        long now = clock.nanoTime();
        daemons.entrySet().stream()
                .filter(e -> now - e.getValue().seenNanos > grace.toNanos()
                        || now - disconnected.getOrDefault(e.getKey(), now) > RECONNECT_GRACE.toNanos())
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }

    public void clear() {
        List.copyOf(daemons.keySet()).forEach(this::remove);
    }

    private boolean put(DaemonName name, Daemon daemon) {
        long after = characters - size(name, daemons.get(name)) + size(name, daemon);
        long ofKey = charactersByKey.getOrDefault(daemon.key, 0L) + after - characters;
        if (after > CHARACTERS_MAX || ofKey > CHARACTERS_OF_A_KEY_MAX) {
            return false;
        }
        charactersByKey.put(daemon.key, ofKey);
        characters = after;
        daemons.put(name, daemon);
        disconnected.remove(name);
        return true;
    }

    private void remove(DaemonName name) {
        Daemon daemon = Objects.requireNonNull(daemons.remove(name));
        disconnected.remove(name);
        long size = size(name, daemon);
        characters -= size;
        charactersByKey.computeIfPresent(daemon.key, (key, used) -> used == size ? null : used - size);
        changed();
    }

    private void changed() {
        map = null;
        epoch++;
        modified = clock.now();
    }

    private static long size(DaemonName name, @Nullable Daemon daemon) {
        return daemon == null
                ? 0
                : Stream.of(Map.of(name.service, name.daemon), daemon.metadata, daemon.status)
                        .flatMap(pairs -> pairs.entrySet().stream())
                        .mapToLong(e -> (long) OVERHEAD
                                + e.getKey().length()
                                + e.getValue().length())
                        .sum();
    }

    private Map<String, Map<String, Daemon>> byService() {
        Map<String, Map<String, Daemon>> services = new TreeMap<>();
        daemons.forEach((name, daemon) ->
                services.computeIfAbsent(name.service, s -> new TreeMap<>()).put(name.daemon, daemon));
        return services;
    }

    /** Returns the registered daemons of a service, the one that has registered last at the end. */
    public List<Registration> of(String service) {
        return daemons.entrySet().stream()
                .filter(e -> e.getKey().service.equals(service))
                .sorted(Comparator.comparingLong(e -> e.getValue().startEpoch))
                .map(e -> {
                    Daemon d = e.getValue();
                    return new Registration(
                            e.getKey(), d.key, d.globalId, d.addr, d.metadata, d.status, d.seen, d.seenNanos);
                })
                .toList();
    }

    /** One value of a daemon's status, and the time since the daemon has reported it. */
    public record StatusValue(String value, Duration age) {}

    /**
     * Returns the most recently reported value of a status key among a service's daemons, or null if none has that key.
     */
    public @Nullable StatusValue latest(String service, String key) {
        return byService().getOrDefault(service, Map.of()).values().stream()
                .filter(d -> d.status.containsKey(key))
                .max(Comparator.comparingLong(Daemon::seenNanos))
                .map(d -> new StatusValue(
                        d.status.getOrDefault(key, ""), Duration.ofNanos(clock.nanoTime() - d.seenNanos)))
                .orElse(null);
    }

    /** Returns the values of a status key that the daemons of a service have reported. */
    public List<String> values(String service, String key) {
        return byService().getOrDefault(service, Map.of()).values().stream()
                .flatMap(d -> Stream.ofNullable(d.status.get(key)))
                .toList();
    }

    /** Returns the answer to {@code service dump}. */
    public Json dump() {
        Json services = Json.object();
        byService().forEach((service, members) -> {
            Json list = Json.object().put("summary", "");
            members.forEach((name, d) -> list.put(
                    name,
                    Json.object()
                            .put("start_epoch", d.startEpoch)
                            .put("start_stamp", TimeFormats.iso(d.started))
                            .put("gid", d.globalId)
                            .put("addr", d.addr.hostPortNonce())
                            .put("metadata", CommandOutputFormats.object(d.metadata))
                            .put("task_status", Json.object())));
            services.put(service, Json.object().put("daemons", list));
        });
        return Json.object()
                .put("epoch", epoch)
                .put("modified", TimeFormats.iso(modified))
                .put("services", services);
    }

    /** Returns the answer to {@code service status}. */
    public Json status() {
        Json services = Json.object();
        byService().forEach((service, members) -> {
            Json list = Json.object();
            members.forEach((name, d) -> list.put(
                    name,
                    Json.object()
                            .put("status_stamp", TimeFormats.iso(d.statusChanged))
                            .put("last_beacon", TimeFormats.iso(d.seen))
                            .put("status", CommandOutputFormats.object(d.status))));
            services.put(service, list);
        });
        return services;
    }

    /** Returns the services' lines for {@code ceph status}, each after a line break. */
    public String statusText() {
        StringBuilder out = new StringBuilder();
        byService().forEach((service, members) -> {
            List<Daemon> active = members.values().stream()
                    .filter(d -> !d.status.containsKey(GatewayStatusKeys.START_FAILURE))
                    .toList();
            if (active.isEmpty() || service.equals(SERVERS)) {
                return;
            }
            out.append("\n    ")
                    .append(CommandInvocation.shown(service))
                    .append(": ")
                    .append(active.size());
            out.append(active.size() > 1 ? " daemons active" : " daemon active");
            String groups = Stream.concat(count(active, "hostname", "hosts"), count(active, "zone_id", "zones"))
                    .collect(Collectors.joining(", "));
            out.append(groups.isEmpty() ? "" : " (" + groups + ")");
        });
        return out.toString();
    }

    /** Returns the number of different values that a key has in the daemons' metadata, unless none has the key. */
    private static Stream<String> count(List<Daemon> members, String key, String unit) {
        long count = members.stream()
                .map(d -> d.metadata.get(key))
                .filter(Objects::nonNull)
                .distinct()
                .count();
        return count == 0 ? Stream.empty() : Stream.of(count + " " + unit);
    }

    /** Returns the service map for the monitor. It is cached until a daemon registers or is removed. */
    public ManagerReport.ServiceMap map() {
        if (map == null) {
            List<EntityAddr> gateways = byService().getOrDefault(GATEWAYS, Map.of()).values().stream()
                    .map(Daemon::addr)
                    .toList();
            map = new ManagerReport.ServiceMap(dump(), statusText(), gateways, gatewayVersions());
        }
        return map;
    }

    private Map<String, String> gatewayVersions() {
        Map<String, String> versions = new TreeMap<>();
        byService().getOrDefault(GATEWAYS, Map.of()).forEach((name, d) -> {
            String version = d.metadata.get(ReportedCephVersion.SPIRULA_VERSION_KEY);
            if (version != null) {
                String shown = GATEWAYS + "." + CommandInvocation.shown(d.metadata.getOrDefault("id", name));
                // Gateways that share a key have the same id.
                versions.put(versions.containsKey(shown) ? shown + "." + d.globalId : shown, version);
            }
        });
        return versions;
    }
}
