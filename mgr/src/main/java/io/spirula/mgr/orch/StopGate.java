package io.spirula.mgr.orch;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsStopCheck;
import io.spirula.common.types.Errno;
import io.spirula.mgr.osd.OkToStopReport;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.MonitorPlan;
import io.spirula.mgr.plan.Upgrade;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether daemons may stop. Maintenance, upgrades, restarts and platforms all ask here. A daemon that has been
 * told to stop counts as stopped, so that two orders cannot both pass.
 */
record StopGate(Inventory inventory) {
    private static final List<OsdMapFlag> NO_RECOVERY =
            List.of(OsdMapFlag.NOBACKFILL, OsdMapFlag.NOREBALANCE, OsdMapFlag.NORECOVER);

    /**
     * A reason to refuse.
     *
     * @param isBrief whether it ends by itself within seconds
     */
    record Refusal(String reason, boolean isBrief) {
        CommandException asError(String before, String after) {
            return isBrief
                    ? new CommandException(Errno.EAGAIN, before + reason + ", try again")
                    : new CommandException(Errno.EBUSY, before + reason + after);
        }
    }

    /** Returns whether records tell a whole host to stop or to restart, and it is not back yet. */
    boolean stops(String host) {
        ClusterState state = inventory.state();
        Upgrade.Turn turn = upgradeTurn();
        return state.records().containsKey(HostMaintenance.RECORDS + host)
                || !state.host(host).wantedAddress().isEmpty()
                || turn != null && turn.host().equals(host);
    }

    /** Returns the turn of the upgrade, until its host runs that package or has installed another. */
    private Upgrade.@Nullable Turn upgradeTurn() {
        Upgrade.Turn turn = inventory.state().upgrade().turn();
        return turn == null
                        || inventory
                                .report(turn.host())
                                .map(HostReport::release)
                                .filter(release -> release.running().equals(release.installed())
                                        || !release.installed().equals(turn.release()))
                                .isPresent()
                ? null
                : turn;
    }

    /**
     * Returns the daemons that records tell to stop or to restart, whether or not that has happened yet, and those that
     * do not serve according to their servers. The maps may still show such a daemon's former process.
     */
    SortedSet<String> ordered() {
        ClusterState state = inventory.state();
        SortedSet<String> daemons = new TreeSet<>();
        inventory.servers().stream().filter(this::stops).forEach(host -> daemons.addAll(inventory.daemonsOf(host)));
        state.hosts().values().forEach(record -> {
            daemons.addAll(record.stopped());
            daemons.addAll(record.restarts().keySet());
        });
        inventory
                .received()
                .values()
                .forEach(last -> last.report().daemons().forEach((daemon, problem) -> {
                    if (!problem.isEmpty()) {
                        daemons.add(daemon);
                    }
                }));
        return daemons;
    }

    private SortedSet<String> withOrdered(Collection<String> daemons) {
        SortedSet<String> all = ordered();
        all.addAll(daemons);
        return all;
    }

    /** Refuses if the monitors would lose their majority. */
    Optional<Refusal> ofQuorum(Collection<String> daemons) {
        ClusterState state = inventory.state();
        List<String> stopping = Inventory.ids("mon", withOrdered(daemons));
        long left =
                state.quorum().stream().filter(name -> !stopping.contains(name)).count();
        int members = state.monitors().size();
        boolean stopsMonitor = !Inventory.ids("mon", daemons).isEmpty();
        if (stopsMonitor && left <= members / 2) {
            return lasting("only " + left + " of " + members + " monitors would run, and lose their quorum");
        }
        // A monitor that joins may raise the majority, and then stop with its host.
        return Optional.ofNullable(state.records().get(MonitorPlan.TURN))
                .filter(name -> !state.monitors().containsKey(name) && left <= (members + 1) / 2)
                .filter(name -> state.hostOfMonitor(name)
                        .filter(host -> daemons.containsAll(inventory.daemonsOf(host)) || stopsMonitor && stops(host))
                        .isPresent())
                .map(name -> new Refusal("mon." + name + " is joining", true));
    }

    /** Refuses if clients of RADOS or CephFS would have to wait. */
    Optional<Refusal> ofData(Collection<String> daemons) {
        SortedSet<String> all = withOrdered(daemons);
        return (Inventory.osdsAmong(daemons).isEmpty() ? Optional.<Refusal>empty() : ofOsds(Inventory.osdsAmong(all)))
                .or(() -> Inventory.ids("mds", daemons).isEmpty()
                        ? Optional.empty()
                        : ofMetadataServers(Inventory.ids("mds", all)));
    }

    private Optional<Refusal> ofOsds(NavigableSet<Integer> osds) {
        if (!inventory.safety().areReportsCurrent(osds)) {
            return Optional.of(new Refusal("some PGs have not reported since their OSDs changed", true));
        }
        OkToStopReport report = OkToStopReport.without(osds, inventory.map(), inventory.pgMap());
        return report.isOkWithHandoff(inventory.map(), inventory.pgMap())
                ? Optional.empty()
                : lasting(report.count(OkToStopReport.PgImpact.NOT_OK) + " PGs are or would become offline");
    }

    private Optional<Refusal> ofMetadataServers(List<String> names) {
        List<MdsInfo> stopping = inventory
                .metadataServers()
                .filter(mds -> names.contains(mds.name()))
                .toList();
        return MdsStopCheck.refusal(inventory.cluster().fsMap(), stopping).flatMap(StopGate::lasting);
    }

    /** Refuses if no S3 gateway would be left. */
    Optional<Refusal> ofGateways(Collection<String> daemons) {
        Collection<String> all = withOrdered(daemons);
        return inventory.runningGateways().anyMatch(daemons::contains)
                        && inventory.runningGateways().allMatch(all::contains)
                ? lasting("no other host runs an S3 gateway")
                : Optional.empty();
    }

    /** Refuses a restart that clients would notice. A gateway is back before their retries end. */
    Optional<Refusal> ofRestart(Collection<String> daemons) {
        return ofQuorum(daemons).or(() -> ofData(daemons));
    }

    private static Optional<Refusal> lasting(String reason) {
        return Optional.of(new Refusal(reason, false));
    }

    /** Returns why the cluster lacks some of its redundancy. OSDs that are out or have no weight get no data. */
    Optional<String> unhealthy() {
        OsdMap map = inventory.map();
        List<String> problems = new ArrayList<>();
        long down = IntStream.range(0, map.maxOsd())
                .filter(osd -> map.exists(osd) && !map.isUp(osd) && map.isIn(osd))
                .filter(osd -> inventory.state().weightOf(osd) > 0)
                .count();
        if (down > 0) {
            problems.add(down + " OSDs are down");
        }
        int absent =
                inventory.state().monitors().size() - inventory.state().quorum().size();
        if (absent > 0) {
            problems.add(absent + " monitors are not in the quorum");
        }
        inventory.pgMap().states().forEach((state, count) -> {
            if (!state.startsWith("active+clean")) { // A clean PG may also be scrubbing.
                problems.add(count + " placement groups are " + state);
            }
        });
        inventory.cluster().fsMap().fileSystems().values().stream()
                .filter(MdsMap::isDegraded)
                .forEach(fs -> problems.add("the file system " + CommandInvocation.shown(fs.name()) + " is degraded"));
        // With noup, an OSD that is stopped would not return.
        Stream.concat(Stream.of(OsdMapFlag.NOUP), problems.isEmpty() ? Stream.empty() : NO_RECOVERY.stream())
                .filter(map::has)
                .map(flag -> flag.name().toLowerCase(Locale.ROOT))
                .forEach(flag -> problems.add("the flag " + flag + " is set ('ceph osd unset " + flag + "')"));
        return problems.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", problems));
    }
}
