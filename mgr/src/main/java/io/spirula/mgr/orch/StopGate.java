package io.spirula.mgr.orch;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsStopCheck;
import io.spirula.common.types.Errno;
import io.spirula.mgr.osd.OkToStopReport;
import io.spirula.mgr.plan.ClusterState;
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

    /** Returns the daemons that records tell to stop or to restart, whether or not that has happened yet. */
    SortedSet<String> ordered() {
        ClusterState state = inventory.state();
        SortedSet<String> daemons = new TreeSet<>();
        state.maintenances().keySet().forEach(host -> daemons.addAll(inventory.daemonsOf(host)));
        Upgrade.Turn turn = state.upgrade().turn();
        if (turn != null
                && inventory
                        .report(turn.host())
                        .filter(report -> report.release()
                                .running()
                                .equals(report.release().installed()))
                        .isEmpty()) {
            daemons.addAll(inventory.daemonsOf(turn.host()));
        }
        state.hosts().forEach((host, record) -> {
            daemons.addAll(record.stopped());
            daemons.addAll(record.restarts().keySet());
            if (!record.wantedAddress().isEmpty()) {
                daemons.addAll(inventory.daemonsOf(host));
            }
        });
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
        return Inventory.ids("mon", daemons).isEmpty()
                        || left > state.monitors().size() / 2
                ? Optional.empty()
                : lasting("only " + left + " of " + state.monitors().size()
                        + " monitors would run, and lose their quorum");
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
        return report.isOk()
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
        return inventory.runningGateways().anyMatch(daemons::contains)
                        && inventory.runningGateways().allMatch(withOrdered(daemons)::contains)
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

    /** Returns why the cluster lacks some of its redundancy. OSDs that are out do not count: others have their data. */
    Optional<String> unhealthy() {
        OsdMap map = inventory.map();
        List<String> problems = new ArrayList<>();
        long down = IntStream.range(0, map.maxOsd())
                .filter(osd -> map.exists(osd) && !map.isUp(osd) && map.isIn(osd))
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
