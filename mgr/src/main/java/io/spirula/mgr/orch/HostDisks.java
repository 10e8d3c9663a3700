package io.spirula.mgr.orch;

import io.spirula.mgr.device.Device;
import io.spirula.mgr.plan.HostReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Joins the block devices that a server has found with those that the host's OSDs have reported. */
record HostDisks(Inventory inventory, String host) {
    /** Returns the disks that could have an OSD or have one. A server without the helper knows only the latter. */
    List<HostReport.Device> list(List<Device> ofAllOsds) {
        List<Integer> osds = inventory.osdsOf(host);
        List<Device> inUse = ofAllOsds.stream()
                .filter(device -> !Collections.disjoint(device.osds(), osds))
                .toList();
        List<HostReport.Device> present =
                inventory.report(host).map(report -> report.scan().devices()).orElse(List.of());
        List<Device> unlisted = new ArrayList<>(inUse);
        List<HostReport.Device> disks = new ArrayList<>();
        for (HostReport.Device disk : present) {
            Optional<Device> same =
                    inUse.stream().filter(device -> isSame(device, disk)).findFirst();
            same.ifPresent(unlisted::remove);
            if (same.isPresent() || disk.isCandidate()) {
                String use =
                        same.map(device -> String.join(" ", device.daemons())).orElse(disk.use());
                disks.add(new HostReport.Device(
                        disk.name(),
                        disk.bytes(),
                        disk.model(),
                        disk.serial(),
                        disk.isRotational(),
                        use,
                        disk.health(),
                        true));
            }
        }
        for (Device device : unlisted) {
            disks.add(new HostReport.Device(
                    String.join(",", device.paths().keySet()),
                    device.sizeBytes(),
                    device.model(),
                    device.serial(),
                    "1"
                            .equals(inventory
                                    .cluster()
                                    .metadata()
                                    .ofOsd(device.osds().first())
                                    .get("rotational")),
                    String.join(" ", device.daemons()),
                    present.isEmpty() ? device.smart().condition() : "missing: the host no longer has this disk",
                    true));
        }
        return disks;
    }

    /** The name that an OSD has reported holds only while it runs: after a reboot, another disk may have that name. */
    private boolean isSame(Device device, HostReport.Device disk) {
        boolean hasName = device.paths().containsKey(disk.name());
        if (device.osds().stream().anyMatch(inventory.map()::isUp)) {
            return hasName;
        }
        return device.serial().isEmpty()
                ? hasName && !disk.use().equals(HostReport.Device.FREE)
                : device.serial().equals(disk.serial().strip());
    }
}
