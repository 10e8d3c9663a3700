package io.spirula.mgr.orch;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.deployment.JoinKeyNames;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.MonitorPlan;
import io.spirula.mgr.plan.NodePlan;
import io.spirula.mgr.plan.RecordJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Drains a host, and removes it. A lost machine takes the same way as one that runs. */
record HostRemovalJob(Inventory inventory) {
    /** The time in which the server of a removed host gives up its disks. */
    private static final Duration FAREWELL = Duration.ofMinutes(5);

    /**
     * Begins the drain of a host.
     *
     * @param goal {@code DRAINING}, or {@code LEAVING} to remove the host afterwards
     * @param zaps whether its devices are wiped at the end
     */
    Order start(String host, HostRecord.State goal, boolean zaps) {
        ClusterState state = inventory.state();
        List<String> running = inventory.runningOn(host);
        String refused = host + " cannot be drained: ";
        refuseIf(
                !running.isEmpty() && !inventory.servers().contains(host),
                Errno.EBUSY,
                refused + "no server runs its daemons. Run 'spirula adopt' first, or stop them yourself");
        HostRecord record = state.host(host).with(next -> {
            next.state = next.state == HostRecord.State.LEAVING ? next.state : goal;
            HostWishes.failOrders(next, host + " is being drained");
            next.hasHome |= state.monitors().containsKey(host); // The monitor of a lost host goes, whoever has run it.
        });
        requireSuccessors(host, record, running, refused);
        List<Integer> osds = inventory.osdsOf(host);
        Order disks = new DiskRemovalJob(inventory).start(osds, false, zaps);
        List<ClusterCommand> changes = new ArrayList<>(disks.changes());
        changes.add(record.store(host));
        // The data of a lost host has to be rebuilt in any case, and can wait for a new one.
        boolean isLost = osds.stream().noneMatch(inventory.map()::isUp)
                && inventory.report(host).isEmpty()
                && !state.isInMaintenance(host);
        return new Order(
                changes,
                "Scheduled to remove the daemons of " + host + ". To cancel that, run 'ceph orch host label rm " + host
                        + " _no_schedule'",
                isLost ? List.of() : disks.drained());
    }

    private void requireSuccessors(String host, HostRecord record, List<String> running, String refused) {
        List<String> leaving = new ArrayList<>(running);
        inventory.servers().stream()
                .filter(other -> inventory.state().host(other).state() != HostRecord.State.SERVING)
                .forEach(other -> leaving.addAll(inventory.runningOn(other)));
        refuseIf(
                inventory.runningGateways().anyMatch(running::contains)
                        && inventory.runningGateways().allMatch(leaving::contains),
                Errno.EBUSY,
                refused
                        + "no other host runs an S3 gateway. Run 'spirula add-gateway' for another, or 'remove-gateway'");
        long ranks = inventory.cluster().fsMap().fileSystems().values().stream()
                .mapToLong(fs -> fs.in().size())
                .sum();
        refuseIf(
                !Inventory.ids("mds", running).isEmpty()
                        && inventory
                                        .metadataServers()
                                        .filter(mds -> !leaving.contains("mds." + mds.name()))
                                        .count()
                                < ranks,
                Errno.EBUSY,
                refused + "the file systems need its metadata server. Run 'spirula add-mds' for another host");
        ClusterState then = inventory.state().withRecord(HostRecord.RECORDS + host, RecordJson.encode(record));
        refuseIf(
                MonitorPlan.of(then).wanted().isEmpty()
                        && then.monitors().keySet().stream()
                                .allMatch(name -> then.hostOfMonitor(name).isPresent()),
                Errno.EBUSY,
                refused + "no other host can have a monitor. Add a host first");
    }

    Order cancel(String host) {
        DiskRemovalJob disks = new DiskRemovalJob(inventory);
        return Order.of(
                host + " serves again",
                Stream.concat(disks.endDrain(host).stream(), disks.cancel(inventory.osdsOf(host)).stream())
                        .distinct()
                        .toList());
    }

    List<ClusterCommand> next(Waits waits) {
        List<ClusterCommand> commands = new ArrayList<>();
        inventory.state().hosts().forEach((host, record) -> {
            if (record.state() == HostRecord.State.GONE) {
                // The server learns of its removal with this key, so it goes last.
                List<ClusterCommand> revocation = removeKeys(Stream.of(HostReport.keyOf(host)));
                if (!revocation.isEmpty()
                        && (inventory.isOffline(host) || waits.hasLasted("end of " + host, FAREWELL))) {
                    commands.addAll(revocation);
                }
            } else if (record.state() != HostRecord.State.SERVING) {
                commands.addAll(advance(host, record));
            }
        });
        if (inventory.cluster().keys().containsKey(HostReport.SHARED_KEY) && !isSharedKeyNeeded()) {
            commands.addAll(removeKeys(Stream.of(HostReport.SHARED_KEY)));
        }
        return commands;
    }

    /** Every host has known the shared key, so it stays only for a token, or for a server without a key of its own. */
    private boolean isSharedKeyNeeded() {
        return !inventory.areReportsComplete()
                || !inventory.received().keySet().containsAll(inventory.servers())
                || inventory.received().values().stream()
                        .anyMatch(last -> last.key().equals(HostReport.SHARED_KEY))
                || inventory.cluster().keys().keySet().stream().anyMatch(JoinKeyNames::isOne);
    }

    private List<ClusterCommand> advance(String host, HostRecord record) {
        ClusterState state = inventory.state();
        List<Integer> osds = inventory.osdsOf(host);
        // Such an OSD is new, or an earlier removal has kept its id.
        List<Integer> left =
                osds.stream().filter(osd -> state.removal(osd).isEmpty()).toList();
        if (!left.isEmpty()) {
            return new DiskRemovalJob(inventory).drain(left.getFirst());
        }
        if (record.state() != HostRecord.State.LEAVING
                || !osds.isEmpty()
                || state.removals().stream().anyMatch(removal -> removal.host().equals(host))
                || inventory.monitorsOf(host).stream()
                        .anyMatch(name -> state.hostOfMonitor(name).isPresent())) {
            return List.of();
        }
        List<ClusterCommand> commands = new ArrayList<>();
        Optional.ofNullable(state.maintenances().get(host))
                .ifPresent(maintenance -> commands.addAll(new MaintenanceJob(inventory).end(host, maintenance)));
        List<String> metadataServers = List.of(KnownDisk.mdsName(host), KnownDisk.mdsNameAtHome(host));
        inventory.cluster().fsMap().daemons().values().stream()
                .filter(mds -> metadataServers.contains(mds.name()))
                .forEach(mds -> commands.add(ClusterCommand.of(
                        "mds fail", "role_or_gid", Long.toString(mds.gid()), "yes_i_really_mean_it", true)));
        commands.addAll(removeKeys(Stream.concat(
                Stream.of(EntityName.client("rgw." + host)),
                metadataServers.stream().map(id -> new EntityName(EntityType.MDS, id)))));
        inventory
                .bucketOf(host)
                .filter(bucket -> inventory.map().crushMap().leaves(bucket).isEmpty())
                .ifPresent(_ -> commands.add(ClusterCommand.of("osd crush rm", "name", host)));
        commands.add(NodePlan.forget(host));
        commands.add(
                HostRecord.NEW.with(next -> next.state = HostRecord.State.GONE).store(host));
        return commands;
    }

    private List<ClusterCommand> removeKeys(Stream<EntityName> names) {
        return names.filter(name -> inventory.cluster().keys().containsKey(name))
                .map(name -> ClusterCommand.of("auth rm", "entity", name.toString()))
                .toList();
    }
}
