package io.spirula.host.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Chooses the disks that have monitors. There are up to five, so that the monitors survive as many lost disks as the
 * data. From three hosts on, no host has half of them. Monitors change one at a time. One that works is removed after
 * its successor has joined, and a dead one before, because a larger map may need a larger quorum.
 *
 * <p>Even numbers are intended. With two or four monitors, every quorum includes one of any half, so that half of the
 * disks know every decision, and cannot decide anything by themselves.
 *
 * <p>Monitors that the operator has created are left alone.
 *
 * @param wanted the disks that should have a monitor
 */
public record MonitorPlan(ClusterState state, List<KnownDisk> wanted) {
    /** The most monitors, except while one is being replaced. */
    public static final int MOST = 5;

    /** The records of the monitors that could not be created, or could not join. */
    private static final String PASSED_OVER = "no-monitor/";

    public static MonitorPlan of(ClusterState state) {
        List<KnownDisk> disks = state.disks().stream()
                .filter(disk -> !state.isDestroyed(disk.osd()) && !RetiredDisk.isRetired(state, disk))
                .filter(disk -> !SupersededDisk.isSuperseded(state, disk))
                .toList();
        Predicate<KnownDisk> hasMonitor = disk -> state.monitors().containsKey(disk.monitor());
        List<KnownDisk> candidates = disks.stream()
                .filter(hasMonitor.or(disk -> isWorking(state, disk) && !isPassedOver(state, disk.monitor())))
                .collect(Collectors.toCollection(ArrayList::new));
        Map<KnownDisk, String> machines =
                candidates.stream().collect(Collectors.toMap(disk -> disk, disk -> NodePlan.machineOf(state, disk)));
        Function<KnownDisk, String> hostOf = disk -> Objects.requireNonNull(machines.get(disk));
        Map<String, Long> perHost = candidates.stream().collect(Collectors.groupingBy(hostOf, Collectors.counting()));
        boolean pairsFit =
                perHost.values().stream().mapToLong(count -> Math.min(2, count)).sum() >= MOST;
        // Three monitors survive fewer disks than five, which pays only if the pools survive a host, too.
        boolean poolsSpread = state.map().pools().values().stream()
                .noneMatch(pool -> FailureDomain.of(state.map().crushMap(), pool.crushRule())
                        .equals(Optional.of(FailureDomain.OSD)));
        boolean spreads = pairsFit || perHost.size() > 3 || perHost.size() == 3 && poolsSpread;
        int mostPerHost = !spreads ? MOST : pairsFit ? 2 : 1;

        List<KnownDisk> wanted = new ArrayList<>();
        ToLongFunction<KnownDisk> onHost = disk -> wanted.stream()
                .filter(other -> hostOf.apply(other).equals(hostOf.apply(disk)))
                .count();
        // A disk that is only down keeps its monitor until it is marked out.
        Comparator<KnownDisk> preference = Comparator.<KnownDisk, Boolean>comparing(
                        disk -> !state.map().isIn(disk.osd()))
                .thenComparingLong(disk -> spreads ? onHost.applyAsLong(disk) : 0)
                .thenComparing(disk -> wanted.stream()
                        .anyMatch(other -> other.host().equals(disk.host())
                                && other.device().equals(disk.device())))
                .thenComparing(disk -> !hasMonitor.test(disk))
                .thenComparing(disk -> !state.quorum().contains(disk.monitor()))
                .thenComparingInt(KnownDisk::osd);
        while (wanted.size() < MOST && !candidates.isEmpty()) {
            KnownDisk best = Collections.min(candidates, preference);
            candidates.remove(best);
            if (onHost.applyAsLong(best) < mostPerHost) {
                wanted.add(best);
            }
        }
        return new MonitorPlan(state, wanted);
    }

    private static boolean isWorking(ClusterState state, KnownDisk disk) {
        return state.map().isUp(disk.osd()) && state.map().isIn(disk.osd());
    }

    /** Returns the disk whose server should now create a monitor. */
    public Optional<KnownDisk> addition() {
        return !isManaged() || removal().isPresent()
                ? Optional.empty()
                : wanted.stream()
                        .filter(disk -> !state.monitors().containsKey(disk.monitor()))
                        .findFirst();
    }

    /** Returns the command that removes a monitor which is no longer needed. */
    public Optional<ClusterCommand> removal() {
        List<String> kept = wanted.stream().map(KnownDisk::monitor).toList();
        boolean keptAreWell = !kept.isEmpty() && state.quorum().containsAll(kept);
        return state.monitors().keySet().stream()
                .filter(name -> isManaged() && KnownDisk.isMonitorName(name) && !kept.contains(name))
                .filter(name -> keptAreWell || !state.quorum().contains(name))
                .min(Comparator.comparing(state.quorum()::contains))
                .map(MonitorPlan::remove);
    }

    /** Returns the command that takes a monitor out of the map. */
    public static ClusterCommand remove(String monitor) {
        return ClusterCommand.of("mon rm", "name", monitor);
    }

    /** Returns the command with which a disk gives its turn to the others, or takes that back. */
    static ClusterCommand passOver(String monitor, boolean isPassedOver) {
        return isPassedOver
                ? ClusterCommand.putRecord(PASSED_OVER + monitor, true)
                : ClusterCommand.removeRecord(PASSED_OVER + monitor);
    }

    static boolean isPassedOver(ClusterState state, String monitor) {
        return state.records().containsKey(PASSED_OVER + monitor);
    }

    private boolean isManaged() {
        return PoolPlan.layout(state).isPresent();
    }
}
