package io.spirula.mgr.plan;

import java.util.ArrayList;
import java.util.List;

/**
 * Retires a missing disk whose directory now has a new one, as happens when a pod gets a new volume. The old disk only
 * loses its CRUSH weight, so that its data is rebuilt. It is purged once every PG has all its copies elsewhere. If it
 * returns before that, it serves again, and gets its weight back.
 */
public final class SupersededDisk {
    /** The records with the uuid and the former CRUSH weight of each such OSD. */
    private static final String RECORDS = "superseded/";

    private SupersededDisk() {}

    /**
     * Returns the commands that are due. They must run in this order, and stop at the first that fails.
     *
     * @param missing the disks that a server should have, and has in none of its directories
     */
    public static List<ClusterCommand> next(ClusterState state, List<KnownDisk> missing) {
        List<ClusterCommand> commands = new ArrayList<>();
        for (KnownDisk old : missing) {
            long weight = state.weightOf(old.osd());
            if (weight > 0 && !state.map().isUp(old.osd()) && hasSuccessor(state, old)) {
                commands.add(ClusterCommand.putRecord(RECORDS + old.osd(), old.uuid() + " " + weight));
                commands.add(ClusterCommand.reweight(old.osd(), 0));
            }
        }
        return commands;
    }

    private static boolean hasSuccessor(ClusterState state, KnownDisk old) {
        return state.disks().stream()
                .anyMatch(disk -> disk.host().equals(old.host())
                        && disk.path().equals(old.path())
                        && state.map().isUp(disk.osd()));
    }

    /** Returns the commands for a server's superseded disks that have returned. */
    public static List<ClusterCommand> returned(ClusterState state, String host) {
        List<ClusterCommand> commands = new ArrayList<>();
        for (KnownDisk disk : state.disks()) {
            if (disk.host().equals(host) && state.map().isUp(disk.osd()) && hasRecord(state, disk)) {
                String weight = record(state, disk).split(" ")[1];
                commands.add(ClusterCommand.reweight(disk.osd(), Long.parseLong(weight)));
                commands.add(ClusterCommand.removeRecord(RECORDS + disk.osd()));
            }
        }
        return commands;
    }

    public static boolean isSuperseded(ClusterState state, KnownDisk disk) {
        return hasRecord(state, disk)
                && state.weightOf(disk.osd()) == 0
                && !state.map().isUp(disk.osd());
    }

    /** Returns the commands that remove a superseded disk, for the manager to run once no PG needs it. */
    public static List<ClusterCommand> purge(KnownDisk disk) {
        return List.of(
                ClusterCommand.of("osd purge-actual", "id", disk.osd(), "yes_i_really_mean_it", true),
                ClusterCommand.removeRecord(RECORDS + disk.osd()));
    }

    private static boolean hasRecord(ClusterState state, KnownDisk disk) {
        return record(state, disk).matches(disk.uuid() + " [0-9]{1,10}");
    }

    private static String record(ClusterState state, KnownDisk disk) {
        return state.records().getOrDefault(RECORDS + disk.osd(), "");
    }
}
