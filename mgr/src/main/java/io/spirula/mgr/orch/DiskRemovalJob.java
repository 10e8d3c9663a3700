package io.spirula.mgr.orch;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.PgState;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.crush.CrushMap;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskRemoval;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.plan.RetiredDisk;
import io.spirula.mgr.plan.SupersededDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Drains OSDs, and removes or replaces them. The purge comes last, so that no new OSD gets the id meanwhile. */
record DiskRemovalJob(Inventory inventory) {
    /** The records of the OSDs whose CRUSH weight is still that of their former disk. */
    static final String RESIZE = "resize/";

    private static final Duration ERASURE = Duration.ofMinutes(2);

    /** Disks of one nominal size differ a little, which is no reason to move data between OSDs. */
    private static final double SIZE_TOLERANCE = 0.01;

    /** The commands that are due for a removal, or what it waits for. */
    record Step(List<ClusterCommand> commands, String waitsFor) {
        static Step run(List<ClusterCommand> commands) {
            return new Step(commands, "");
        }

        static Step await(String what) {
            return new Step(List.of(), what);
        }
    }

    private ClusterState state() {
        return inventory.state();
    }

    /** Starts the removal of those OSDs that have none yet. */
    Order start(List<Integer> osds, boolean keepsId, boolean zaps) {
        OsdMap map = inventory.map();
        List<Integer> fresh =
                osds.stream().filter(osd -> map.exists(osd) && !hasBegun(osd)).toList();
        for (int osd : fresh) {
            refuseIf(
                    map.isUp(osd) && state().disk(osd).isEmpty(),
                    Errno.EBUSY,
                    "no server runs osd." + osd + ", so nothing could stop it: run 'spirula adopt', or drain it with"
                            + " 'ceph osd crush reweight osd." + osd + " 0' and stop it yourself");
        }
        requireUnneeded(fresh.stream()
                .filter(osd -> !map.isUp(osd) && !state().isDestroyed(osd))
                .toList());
        List<ClusterCommand> changes = new ArrayList<>();
        fresh.forEach(osd -> changes.addAll(begin(record(osd, "", keepsId, zaps))));
        state().removals().stream()
                .filter(running -> osds.contains(running.osd()) && !fresh.contains(running.osd()))
                .filter(running -> keepsId && !running.keepsId() || zaps && !running.zaps())
                .forEach(running -> {
                    refuseIf(
                            state().isDestroyed(running.osd()),
                            Errno.EBUSY,
                            "the removal of osd." + running.osd() + " is too far to be changed");
                    changes.add(running.withAlso(keepsId, zaps).store());
                });
        return new Order(
                changes,
                "Scheduled OSD(s) for removal. To cancel it, run 'ceph orch osd rm stop "
                        + osds.stream().map(String::valueOf).collect(Collectors.joining(" ")) + "'"
                        + (keepsId ? ". Afterwards, 'spirula replace-osd' gives an id to a new disk" : ""),
                fresh.stream().filter(osd -> state().weightOf(osd) > 0).toList());
    }

    private boolean hasBegun(int osd) {
        return state().removal(osd)
                .filter(removal -> removal.successor().isEmpty() && isCurrent(removal))
                .isPresent();
    }

    private boolean isCurrent(DiskRemoval removal) {
        int osd = removal.osd();
        return inventory.map().exists(osd)
                && (state().isDestroyed(osd)
                        || inventory.map().osd(osd).uuid().toString().equals(removal.uuid()));
    }

    private void requireUnneeded(List<Integer> stopped) {
        inventory.safety().risk(stopped).ifPresent(risk -> {
            boolean isBrief = !inventory.safety().areReportsCurrent(new TreeSet<>(stopped));
            throw new CommandException(isBrief ? Errno.EAGAIN : Errno.EBUSY, risk);
        });
    }

    private DiskRemoval record(int osd, String successor, boolean keepsId, boolean zaps) {
        var entry = inventory.map().osd(osd);
        boolean mayErase = !state().isDestroyed(osd)
                && (inventory.map().isUp(osd) || entry.info().lostAt() == 0);
        return new DiskRemoval(
                osd,
                entry.uuid().toString(),
                inventory.hostOf(osd),
                inventory.map().crushMap().parent(osd) == null ? DiskRemoval.NO_WEIGHT : state().weightOf(osd),
                successor,
                mayErase,
                keepsId,
                zaps);
    }

    List<ClusterCommand> begin(DiskRemoval removal) {
        return state().weightOf(removal.osd()) == 0
                ? List.of(removal.begun().store())
                : List.of(
                        ClusterCommand.reweight(removal.osd(), 0),
                        removal.begun().store());
    }

    /** Returns the changes that begin the removal of an OSD without any check. */
    List<ClusterCommand> drain(int osd) {
        return begin(record(osd, "", false, false));
    }

    /** Returns the command that lets a host serve again, if it is being drained. */
    List<ClusterCommand> endDrain(String host) {
        HostRecord record = state().host(host);
        return record.state() == HostRecord.State.DRAINING || record.state() == HostRecord.State.LEAVING
                ? List.of(record.with(next -> next.state = HostRecord.State.SERVING)
                        .store(host))
                : List.of();
    }

    /** Gives OSDs their weights back, unless they have been given up already. Their hosts serve again. */
    List<ClusterCommand> cancel(List<Integer> osds) {
        List<ClusterCommand> changes = new ArrayList<>();
        for (int osd : osds) {
            state().removal(osd)
                    .filter(removal -> isCurrent(removal) && !state().isDestroyed(osd))
                    .ifPresent(removal -> {
                        if (removal.weight() > 0 && state().weightOf(osd) == 0) {
                            changes.add(ClusterCommand.reweight(osd, removal.weight()));
                        }
                        changes.addAll(endDrain(removal.host()));
                        changes.addAll(withdraw(removal));
                    });
        }
        return changes;
    }

    private static List<ClusterCommand> withdraw(DiskRemoval removal) {
        List<ClusterCommand> commands =
                new ArrayList<>(RetiredDisk.withdraw(removal.osd(), Uuid.parse(removal.uuid())));
        commands.add(removal.forget());
        return commands;
    }

    /**
     * Gives an OSD's place to a disk that its server has prepared. A stopped OSD is given up, and the disk gets its id,
     * which is the answer. A running one stays until the disk is filled, and the answer is -1.
     */
    Order replace(int osd, Uuid successor) {
        refuseIf(!inventory.map().exists(osd), Errno.ENOENT, "the cluster has no osd." + osd + ": see 'ceph osd tree'");
        if (state().hasOsd(osd, successor)) {
            return Order.of(Integer.toString(osd));
        }
        Optional<String> earlier = state().removal(osd)
                .filter(removal -> isCurrent(removal) && !state().isDestroyed(osd))
                .map(DiskRemoval::successor);
        if (earlier.filter(uuid -> uuid.isEmpty() || uuid.equals(successor.toString()))
                .isPresent()) {
            return Order.of("-1");
        }
        List<ClusterCommand> changes = new ArrayList<>();
        earlier.ifPresent(failed -> changes.add(DiskRemoval.noteSuccessor(Uuid.parse(failed), false)));
        if (inventory.map().isUp(osd) || state().osdOf(successor).isPresent()) {
            changes.add(record(osd, successor.toString(), false, false).store());
            changes.add(DiskRemoval.noteSuccessor(successor, true));
            return Order.of("-1", changes);
        }
        if (inventory.map().crushMap().itemClass(osd) != null
                && selectedClass(osd).isEmpty()) {
            changes.add(forgetClass(osd)); // The new disk may be of another kind.
        }
        if (!state().isDestroyed(osd)) {
            requireUnneeded(List.of(osd));
            changes.add(DiskRemoval.noteSuccessor(inventory.map().osd(osd).uuid(), false));
            changes.add(giveUp("osd destroy-actual", osd));
        }
        state().removal(osd).ifPresent(removal -> changes.addAll(withdraw(removal)));
        changes.add(ClusterCommand.putRecord(RESIZE + osd, true));
        state().hosts().forEach((host, record) -> {
            if (record.stopped().contains("osd." + osd)) { // The new disk gets this name.
                changes.add(
                        record.with(next -> next.stopped.remove("osd." + osd)).store(host));
            }
        });
        return Order.of(Integer.toString(osd), changes);
    }

    /** Returns an OSD's device class if a rule selects that. A successor needs it to get the same data. */
    private Optional<String> selectedClass(int osd) {
        CrushMap crush = inventory.map().crushMap();
        return Optional.ofNullable(crush.itemClass(osd))
                .filter(name -> crush.takes().stream()
                        .flatMap(item -> Stream.ofNullable(crush.unshadowed(item)))
                        .anyMatch(shadow -> shadow.classId() == crush.classId(name)));
    }

    private static ClusterCommand forgetClass(int osd) {
        return ClusterCommand.of("osd crush rm-device-class", "ids", List.of("osd." + osd));
    }

    /** Returns the commands that give a running successor the class that it needs. */
    private List<ClusterCommand> inheritClass(DiskRemoval removal) {
        return selectedClass(removal.osd()).stream()
                .flatMap(name -> state().osdOf(Uuid.parse(removal.successor())).stream()
                        .filter(inventory.map()::isUp)
                        .boxed()
                        .flatMap(osd -> MediaPlan.classify(state(), osd, name).stream()))
                .toList();
    }

    private static ClusterCommand giveUp(String prefix, int osd) {
        return ClusterCommand.of(prefix, "id", osd, "yes_i_really_mean_it", true);
    }

    /** Returns whether a removal has waited for a successor that now runs. The forecast needs that one's size. */
    boolean isReadyToBegin(DiskRemoval removal) {
        return !removal.successor().isEmpty()
                && isCurrent(removal)
                && inheritClass(removal).isEmpty()
                && state().osdOf(Uuid.parse(removal.successor())).stream()
                        .anyMatch(osd -> inventory.sizeOf(osd).isPresent());
    }

    Step next(DiskRemoval removal, Waits waits) {
        int osd = removal.osd();
        OsdMap map = inventory.map();
        if (!isCurrent(removal)) {
            return Step.run(withdraw(removal));
        }
        if (state().isDestroyed(osd)) {
            return afterDestruction(removal, waits);
        }
        if (!removal.successor().isEmpty()) {
            return DiskRemoval.hasReplaced(state(), Uuid.parse(removal.successor()))
                    ? new Step(inheritClass(removal), "its successor has yet to start")
                    : Step.run(withdraw(removal)); // The successor has been removed.
        }
        if (state().weightOf(osd) > 0 && removal.weight() == DiskRemoval.NO_WEIGHT) { // It has started meanwhile.
            return Step.run(begin(record(osd, "", removal.keepsId(), removal.zaps())));
        }
        if (state().weightOf(osd) > 0) { // The operator has given it a weight again.
            return Step.run(Stream.concat(endDrain(removal.host()).stream(), withdraw(removal).stream())
                    .toList());
        }
        if (!inventory.safety().isDrained(osd)) {
            long damaged = inventory.pgMap().count(pg -> (pg & PgState.INCONSISTENT) != 0);
            return Step.await(inventory.safety().pgsOn(osd) + " PGs are still on it"
                    + new StopGate(inventory)
                            .unhealthy()
                            .map(states -> "; " + states)
                            .orElse("")
                    + (damaged > 0 ? "; " + damaged + " PGs are inconsistent: see 'ceph health detail'" : ""));
        }
        Optional<KnownDisk> disk = state().disk(osd);
        if (disk.isPresent() && !inventory.isRetired(osd)) {
            return Step.run(List.of(RetiredDisk.request(disk.get())));
        }
        // The server stops the monitor of a destroyed OSD, which must not count for the quorum any more.
        if (disk.isPresent() && state().monitors().containsKey(disk.get().monitor())) {
            return Step.await("mon." + disk.get().monitor() + " leaves when all other monitors are in the quorum");
        }
        // Only the answer for a stopped OSD stays true, because a running one may get the only copy of the next write.
        Optional<String> risk = map.isUp(osd)
                ? Optional.of("it has yet to stop")
                : inventory.safety().risk(List.of(osd));
        if (risk.isPresent()) {
            return Step.await(risk.get());
        }
        List<ClusterCommand> commands = new ArrayList<>();
        if (removal.mayErase() && disk.isPresent() && map.osd(osd).info().lostAt() == 0) {
            commands.add(RetiredDisk.requestErasure(disk.get().uuid()));
        }
        commands.add(giveUp("osd destroy-actual", osd));
        return Step.run(commands);
    }

    private Step afterDestruction(DiskRemoval removal, Waits waits) {
        String erasure = RetiredDisk.erasureRecord(Uuid.parse(removal.uuid()));
        if (state().records().containsKey(erasure)) {
            // By the time an absent disk returns, the other copies may be lost.
            return inventory.isOffline(removal.host()) || waits.hasLasted(erasure, ERASURE)
                    ? Step.run(List.of(ClusterCommand.removeRecord(erasure)))
                    : Step.await("its server has yet to delete its store");
        }
        List<ClusterCommand> commands = new ArrayList<>();
        commands.add(DiskRemoval.noteSuccessor(Uuid.parse(removal.uuid()), false));
        if (removal.keepsId()) {
            commands.addAll(withdraw(removal));
            return Step.run(commands);
        }
        commands.add(ClusterCommand.removeRecord(RESIZE + removal.osd()));
        commands.addAll(RetiredDisk.forget(removal.osd()));
        commands.add(giveUp("osd purge-actual", removal.osd()));
        commands.add(removal.forget());
        return Step.run(commands);
    }

    /** Gives each OSD that has got a new disk the weight of that disk, as soon as it has reported the size. */
    List<ClusterCommand> resizes() {
        List<ClusterCommand> commands = new ArrayList<>();
        for (KnownDisk disk : state().disks()) {
            int osd = disk.osd();
            if (state().records().containsKey(RESIZE + osd)
                    && !state().hostOf(osd).isEmpty()
                    && !hasBegun(osd)) {
                inventory.sizeOf(osd).ifPresent(size -> {
                    if (Math.abs(state().weightOf(osd) - size) > SIZE_TOLERANCE * size) {
                        commands.add(ClusterCommand.reweight(osd, size));
                    }
                    commands.add(ClusterCommand.removeRecord(RESIZE + osd));
                });
            }
        }
        return commands;
    }

    /** Retires the missing disks in whose directories their servers have found new ones. */
    List<ClusterCommand> superseded() {
        List<ClusterCommand> commands = new ArrayList<>();
        inventory.received().forEach((host, received) -> {
            List<KnownDisk> absent = received.report().absent().stream()
                    .flatMap(osd -> state().disk(osd).filter(disk -> disk.host().equals(host)).stream())
                    .toList();
            commands.addAll(SupersededDisk.returned(state(), host));
            commands.addAll(SupersededDisk.next(state(), absent));
            absent.stream()
                    .filter(old -> SupersededDisk.isSuperseded(state(), old)
                            && inventory.safety().isDrained(old.osd()))
                    .limit(1)
                    .forEach(old -> commands.addAll(SupersededDisk.purge(old)));
        });
        return commands;
    }
}
