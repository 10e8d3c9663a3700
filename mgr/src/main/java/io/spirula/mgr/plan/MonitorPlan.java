package io.spirula.mgr.plan;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the places of the monitors: labeled disks, and the homes of servers. Servers with a layout get up to five, so
 * that the monitors survive as many lost disks as the data. Other clusters get three, in homes. Two hosts have half of
 * them each, and of more hosts none has. Monitors change one at a time. One that works is removed after its successor
 * has joined, and a dead one before, because a larger map may need a larger quorum.
 *
 * <p>Even numbers are intended. With two or four monitors, every quorum includes one of any half, so that half of the
 * disks know every decision, and cannot decide anything by themselves.
 *
 * <p>Monitors that the operator runs are left alone.
 *
 * @param wanted the names of the monitors that servers should have
 */
public record MonitorPlan(ClusterState state, List<String> wanted) {
    /** The most monitors, except while one is being replaced, or if the operator asks for more. */
    public static final int MOST = 5;

    /** The record with the name of the monitor that its server has to create now. */
    public static final String TURN = "monitor-turn";

    /** The records of the monitors that could not be created, or could not join. */
    public static final String PASSED_OVER = "no-monitor/";

    private static final int WITHOUT_LAYOUT = 3;

    /**
     * A place for a monitor.
     *
     * @param machine a name that the places of one machine share
     * @param device a name that places share if they fail together
     * @param isFast whether it is an SSD among hard disks
     */
    private record Site(
            String monitor,
            String machine,
            String device,
            boolean isUp,
            boolean isIn,
            boolean isPinned,
            boolean isFast) {}

    public static MonitorPlan of(ClusterState state) {
        Predicate<Site> hasMonitor = site -> state.monitors().containsKey(site.monitor);
        List<Site> candidates = sites(state)
                .filter(hasMonitor.or(site -> site.isUp && site.isIn && !isPassedOver(state, site.monitor)))
                .collect(Collectors.toCollection(ArrayList::new));
        Map<String, Long> perHost =
                candidates.stream().collect(Collectors.groupingBy(Site::machine, Collectors.counting()));
        boolean pairsFit =
                perHost.values().stream().mapToLong(count -> Math.min(2, count)).sum() >= MOST;
        // Three monitors survive fewer disks than five, which pays only if the pools survive a host, too.
        boolean poolsSpread = state.map().pools().values().stream()
                .noneMatch(pool -> FailureDomain.of(state.map().crushMap(), pool.crushRule())
                        .equals(Optional.of(FailureDomain.OSD)));
        // Each of two hosts gets half of the monitors, so that either knows every decision.
        boolean halves =
                perHost.size() == 2 && poolsSpread && PoolPlan.layout(state).isPresent();
        boolean spreads = pairsFit || perHost.size() > 3 || perHost.size() == 3 && poolsSpread || halves;
        long mostPerHost = halves ? Math.min(2, Collections.min(perHost.values())) : !spreads ? MOST : pairsFit ? 2 : 1;
        long most = PoolPlan.layout(state).isPresent()
                ? MOST
                : WITHOUT_LAYOUT
                        - state.monitors().keySet().stream()
                                .filter(name -> !isOwn(state, name))
                                .count();

        List<Site> wanted = candidates.stream().filter(Site::isPinned).collect(Collectors.toCollection(ArrayList::new));
        candidates.removeIf(Site::isPinned);
        ToLongFunction<Site> onHost = site -> wanted.stream()
                .filter(other -> other.machine.equals(site.machine))
                .count();
        // A disk that is only down keeps its monitor until it is marked out.
        Comparator<Site> preference = Comparator.<Site, Boolean>comparing(site -> !site.isIn)
                .thenComparingLong(site -> spreads ? onHost.applyAsLong(site) : 0)
                .thenComparing(site -> wanted.stream().anyMatch(other -> other.device.equals(site.device)))
                .thenComparing(site -> !site.isFast)
                .thenComparing(site -> !hasMonitor.test(site))
                .thenComparing(site -> !state.quorum().contains(site.monitor));
        while (wanted.size() < most && !candidates.isEmpty()) {
            Site best = Collections.min(candidates, preference); // Of equal places, this is the first.
            candidates.remove(best);
            if (onHost.applyAsLong(best) < mostPerHost) {
                wanted.add(best);
            }
        }
        return new MonitorPlan(state, wanted.stream().map(Site::monitor).toList());
    }

    private static Stream<Site> sites(ClusterState state) {
        Predicate<String> serves = host -> state.host(host).state() == HostRecord.State.SERVING;
        boolean hasLayout = PoolPlan.layout(state).isPresent();
        Map<Integer, String> devices = state.devices();
        Stream<Site> disks = state.disks().stream()
                .filter(disk -> hasLayout && !disk.isAttached() && serves.test(disk.host()))
                .filter(disk -> !state.isDestroyed(disk.osd()) && !RetiredDisk.isRetired(state, disk))
                .filter(disk -> !SupersededDisk.isSuperseded(state, disk))
                .map(disk -> new Site(
                        disk.monitor(),
                        NodePlan.machineOf(state, disk),
                        requireNonNull(devices.get(disk.osd())),
                        state.map().isUp(disk.osd()),
                        state.map().isIn(disk.osd()),
                        false,
                        MediaPlan.isKeptForMetadata(state, disk.osd())));
        Stream<Site> homes = state.hosts().keySet().stream()
                .filter(host -> state.host(host).hasHome() && serves.test(host))
                .map(host -> new Site(
                        host,
                        host,
                        host,
                        !state.isInMaintenance(host),
                        true,
                        state.host(host).wantsMonitor(),
                        false));
        return Stream.concat(disks, homes);
    }

    private static boolean isOwn(ClusterState state, String monitor) {
        return state.host(monitor).hasHome()
                || KnownDisk.isMonitorName(monitor) && PoolPlan.layout(state).isPresent();
    }

    /** Returns the monitor that its server should now create. */
    public Optional<String> addition() {
        return removal().isPresent()
                ? Optional.empty()
                : wanted.stream()
                        .filter(name -> !state.monitors().containsKey(name))
                        .findFirst();
    }

    /** Returns a monitor that is no longer needed, and can be removed now. */
    public Optional<String> removal() {
        boolean keptAreWell = state.quorum().containsAll(wanted)
                && state.quorum().stream().anyMatch(name -> wanted.contains(name) || !isOwn(state, name));
        return state.monitors().keySet().stream()
                .filter(name -> isOwn(state, name) && !wanted.contains(name))
                .filter(name -> keptAreWell || !state.quorum().contains(name))
                .min(Comparator.comparing(state.quorum()::contains));
    }

    /** Returns the command that takes a monitor out of the map. */
    public static ClusterCommand remove(String monitor) {
        return ClusterCommand.of("mon rm", "name", monitor);
    }

    private static boolean isPassedOver(ClusterState state, String monitor) {
        return state.records().containsKey(PASSED_OVER + monitor);
    }
}
