package io.spirula.host;

import io.spirula.common.config.ConfigException;
import io.spirula.common.maps.OsdState;
import io.spirula.common.types.Uuid;
import io.spirula.host.DeviceAccess.Found;
import io.spirula.host.disk.Devices;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.OsdDirectory;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.DiskOrder;
import io.spirula.mgr.plan.KnownDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Gives a server the OSDs whose disks its host has: after a reinstallation, a move, or the time of separate daemons. A
 * disk belongs to this cluster if the OSD map has its uuid. Nothing is written to any other disk.
 */
record OsdActivation(RunningHost host, DeviceAccess devices, ClusterAdmin admin) {
    private String name() {
        return host.link.membership().host();
    }

    /** Takes the OSDs in Ceph's directories that no server has yet. Their disks may be locked. */
    void adopt() throws IOException {
        ClusterState state = admin.state();
        for (int osd = 0; osd < state.map().maxOsd(); osd++) {
            OsdDirectory directory = OsdDirectory.of(host.osdRoot(), osd);
            boolean isFree = state.map().exists(osd)
                    && state.disk(osd).isEmpty()
                    && Files.exists(directory.path(), LinkOption.NOFOLLOW_LINKS);
            if (isFree
                    && state.hostOf(osd).equals(name())
                    && !state.map().osd(osd).has(OsdState.NEW)
                    && directory.hasStoreOf(osd)) {
                directory.markComplete(); // 'ceph-osd --mkfs' does not do that.
            }
            // A disk that has moved to another host has left its directory behind.
            if (isFree && (state.hostOf(osd).equals(name()) || !state.map().isUp(osd) && directory.isComplete())) {
                admin.change(new KnownDisk(
                                osd,
                                state.map().osd(osd).uuid(),
                                name(),
                                "unknown",
                                directory.path().toString())
                        .register());
            }
        }
    }

    /** Starts all OSDs that can be started, and throws a {@link ConfigException} at the end if one could not. */
    void run(DiskOrder order, List<Integer> osds, List<String> lines) throws IOException {
        ClusterState state = admin.state();
        List<Found> found = devices.search(order.paths());
        List<Found> own = select(order.paths(), found, state, lines);
        if (!order.isDryRun()
                && own.stream().anyMatch(Found::isEncrypted)) { // The names of databases are encrypted, too.
            for (Found volume : found) {
                if (volume.isEncrypted()
                        && volume.role() == DeviceAccess.Role.DB
                        && DeviceAccess.storedKey(admin, volume.uuid()).isPresent()) {
                    devices.open(volume.path(), DeviceAccess.Role.DB, true, admin);
                }
            }
            found = devices.search(order.paths());
        }
        List<String> failures = new ArrayList<>();
        for (Found disk : own) {
            int osd = state.osdOf(disk.uuid()).orElseThrow();
            if (state.map().isUp(osd)
                    && state.disk(osd)
                            .filter(known -> known.host().equals(name()))
                            .isPresent()
                    && host.runs(osd)) {
                lines.add(disk.path() + " is osd." + osd + ", which runs");
            } else if (order.isDryRun()) {
                lines.add("would start osd." + osd + " on " + disk.path());
            } else {
                try {
                    attach(osd, disk, found);
                    osds.add(osd);
                    lines.add("start osd." + osd + " on " + disk.path());
                } catch (IOException | ConfigException e) { // One bad disk must not keep the others down.
                    failures.add(DiskSet.describe(e));
                }
            }
        }
        for (KnownDisk known : state.disks()) {
            boolean isAbsent = known.host().equals(name())
                    && !state.map().isUp(known.osd())
                    && own.stream().noneMatch(disk -> disk.uuid().equals(known.uuid()));
            if (isAbsent && order.paths().isEmpty()) {
                lines.add(
                        "warning: no disk has osd." + known.osd()
                                + ": name its directory if that is not near the top of /srv or /mnt, or see 'spirula replace-osd'");
            }
        }
        if (!failures.isEmpty()) {
            throw new ConfigException(String.join("\n", failures));
        }
    }

    /** Returns the data disks of this cluster. Refuses what the operator has named and must not be started. */
    private List<Found> select(List<String> paths, List<Found> found, ClusterState state, List<String> lines) {
        for (String path : paths) {
            if (found.stream().noneMatch(one -> Path.of(one.path()).startsWith(path))) {
                throw new ConfigException(path + " has no OSD: 'spirula add-osd' creates one on an empty disk");
            }
        }
        Map<Uuid, Found> own = new LinkedHashMap<>();
        for (Found disk :
                found.stream().filter(one -> one.role() != DeviceAccess.Role.DB).toList()) {
            OptionalInt osd = state.osdOf(disk.uuid());
            if (osd.isEmpty()) {
                String problem = disk.path() + " has the data of a removed OSD, or of another cluster";
                if (!paths.isEmpty()) {
                    throw new ConfigException(problem + ", so nothing was changed");
                }
                lines.add(problem + ", and is left alone");
                continue;
            }
            Found twin = own.put(disk.uuid(), disk);
            if (twin != null) {
                throw new ConfigException(twin.path() + " and " + disk.path() + " have the same OSD, so nothing was"
                        + " changed: name the disks to use. An old copy of an OSD must never be started");
            }
            String former =
                    state.disk(osd.getAsInt()).map(KnownDisk::host).orElseGet(() -> state.hostOf(osd.getAsInt()));
            if (state.map().isUp(osd.getAsInt()) && !former.equals(name())) {
                throw new ConfigException(
                        disk.path() + " has osd." + osd.getAsInt() + ", which is up on another host, so nothing was"
                                + " changed. If you have just moved the disk, wait until the OSD is marked down");
            }
        }
        return List.copyOf(own.values());
    }

    private void attach(int osd, Found disk, List<Found> found) throws IOException {
        if (disk.isEncrypted() && DeviceAccess.storedKey(admin, disk.uuid()).isEmpty()) {
            throw new ConfigException(disk.path() + " is encrypted with a key that the monitors do not have");
        }
        Found databases = found.stream()
                .filter(one -> one.kind().equals("db") && one.uuid().equals(disk.uuid()))
                .findFirst()
                .orElse(null);
        Path own = databases == null
                ? null
                : devices.open(databases.path(), DeviceAccess.Role.DB, false, admin)
                        .path()
                        .resolve(disk.uuid().toString());
        Path data = devices.open(disk.path(), disk.role(), disk.isEncrypted(), admin)
                .path();
        var store = new OsdDirectory(disk.role() == DeviceAccess.Role.BLOCK && own != null ? own.resolve("osd") : data);
        if (disk.role() == DeviceAccess.Role.BLOCK && own == null
                || store.database().filter(Files::notExists).isPresent()) {
            throw new ConfigException("the database of osd." + osd + " on " + disk.path() + " is on no disk of "
                    + name() + ": move the disk of its --block.db there too, or name its directory");
        }
        if (!store.isComplete()) {
            throw new ConfigException(
                    "osd." + osd + " has no complete store. If 'spirula add-osd' was interrupted, repeat that");
        }
        OsdDirectory directory = OsdDirectory.of(host.osdRoot(), osd);
        directory.linkTo(store.path());
        admin.change(new KnownDisk(
                        osd,
                        disk.uuid(),
                        name(),
                        Devices.under(store.path()),
                        directory.path().toString())
                .register());
    }
}
