package io.spirula.mgr.orch;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.maps.OsdState;
import io.spirula.common.types.Errno;
import io.spirula.mgr.plan.ClusterCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Stops a host's daemons for a while, and keeps its OSDs from being marked out meanwhile. */
record MaintenanceJob(Inventory inventory) {
    /** The time after which a host that is back leaves its maintenance without the daemons that have not started. */
    private static final Duration RETURN = Duration.ofMinutes(10);

    /** The time for which its daemons must run. A maintenance may end so soon that they have yet to stop. */
    private static final Duration STEADY = Duration.ofSeconds(5);

    /** @param interruptsClients whether to proceed even if clients have to wait. The quorum is needed in any case. */
    Order enter(String host, boolean interruptsClients) {
        HostMaintenance known = inventory.state().maintenances().get(host);
        if (inventory.state().isInMaintenance(host)) {
            return Order.of(host + " is in maintenance already");
        }
        List<String> running = inventory.runningOn(host);
        List<String> all = inventory.daemonsOf(host); // One that is down may be about to start.
        StopGate gate = new StopGate(inventory);
        String refused = host + " cannot enter maintenance: ";
        gate.ofQuorum(all).ifPresent(refusal -> {
            throw refusal.asError(refused, ". Start the other monitors, or add a host first");
        });
        if (!interruptsClients) {
            gate.ofGateways(all).or(() -> gate.ofData(all)).ifPresent(refusal -> {
                throw refusal.asError(
                        refused,
                        ". If clients may wait until it returns, add --interrupt-clients (--force for 'ceph orch')");
            });
        }
        List<Integer> osds = inventory.osdsOf(host);
        boolean ownsFlag = known != null && known.ownsFlag()
                || osds.stream().anyMatch(osd -> !inventory.map().osd(osd).has(OsdState.NOOUT));
        List<String> expected = Stream.concat(
                        running.stream(), known == null ? Stream.empty() : known.daemons().stream())
                .distinct()
                .toList();
        List<ClusterCommand> changes = new ArrayList<>();
        changes.add(store(host, new HostMaintenance(HostMaintenance.Phase.ENTERED, ownsFlag, expected)));
        if (ownsFlag) {
            changes.addAll(flag("osd set-group", names(osds)));
        }
        return Order.of(
                host + " enters maintenance, and stops " + (running.isEmpty() ? "nothing" : String.join(", ", running)),
                changes);
    }

    /** @param isOffline whether the cluster may recover at once, without the host or the daemons that it lacks */
    Order exit(String host, boolean isOffline) {
        HostMaintenance record = inventory.state().maintenances().get(host);
        if (record == null) {
            return Order.of(host + " is not in maintenance");
        }
        refuseIf(
                isOffline && inventory.report(host).isEmpty() && !inventory.isOffline(host),
                Errno.EAGAIN,
                "the server of " + host + " has yet to report, try again");
        if (!isOffline) {
            return Order.of(host + " leaves maintenance", store(host, record.in(HostMaintenance.Phase.LEAVING)));
        }
        if (inventory.isOffline(host)) {
            return Order.of(host + " has left maintenance", end(host, record));
        }
        // A server that runs may be stopping its daemons just now, which the gate knows only from the record.
        List<ClusterCommand> changes = clearFlag(host, record);
        changes.add(store(host, new HostMaintenance(HostMaintenance.Phase.LEAVING, false, record.daemons())));
        return Order.of(host + " leaves maintenance", changes);
    }

    /** Ends the maintenances of the hosts whose daemons are back. */
    List<ClusterCommand> next(Waits waits) {
        List<ClusterCommand> commands = new ArrayList<>();
        inventory.state().maintenances().forEach((host, record) -> {
            boolean isOver = switch (record.phase()) {
                case REQUESTED -> true;
                case ENTERED -> false;
                case LEAVING -> {
                    boolean isBack = inventory.report(host).isPresent()
                            || !inventory.runningOn(host).isEmpty();
                    yield isBack
                            && (inventory.missing(host, record.daemons()).isEmpty()
                                            && waits.hasLasted("daemons of " + host, STEADY)
                                    || waits.hasLasted("return of " + host, RETURN));
                }
            };
            if (isOver) {
                commands.addAll(end(host, record));
            }
        });
        return commands;
    }

    /** Returns the commands that delete a record, and the flag that came with it. */
    List<ClusterCommand> end(String host, HostMaintenance record) {
        List<ClusterCommand> commands = clearFlag(host, record);
        commands.add(ClusterCommand.removeRecord(HostMaintenance.RECORDS + host));
        return commands;
    }

    /** Returns the commands that clear noout, also on disks that have moved away. Release 0.2 flags the host. */
    private List<ClusterCommand> clearFlag(String host, HostMaintenance record) {
        List<Integer> flagged = Stream.concat(
                        inventory.osdsOf(host).stream(),
                        Inventory.osdsAmong(record.daemons()).stream()
                                .filter(osd -> inventory.map().exists(osd)
                                        && !inventory.state().maintenances().containsKey(inventory.hostOf(osd))))
                .filter(osd -> inventory.map().osd(osd).has(OsdState.NOOUT))
                .toList();
        List<String> who = flagged.isEmpty() && inventory.bucketOf(host).isPresent() ? List.of(host) : names(flagged);
        return new ArrayList<>(flag("osd unset-group", record.ownsFlag() ? who : List.of()));
    }

    private static List<String> names(List<Integer> osds) {
        return osds.stream().map(osd -> "osd." + osd).toList();
    }

    private static List<ClusterCommand> flag(String prefix, List<String> who) {
        return who.isEmpty() ? List.of() : List.of(ClusterCommand.of(prefix, "flags", "noout", "who", who));
    }

    private static ClusterCommand store(String host, HostMaintenance record) {
        return ClusterCommand.putRecord(HostMaintenance.RECORDS + host, record.encode());
    }
}
