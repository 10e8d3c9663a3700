package io.spirula.mgr.device;

import io.spirula.common.command.Json;
import io.spirula.common.device.SmartReport;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * A disk that holds the data or the database of OSDs. Ceph: DeviceState.
 *
 * @param paths the disk's link below /dev/disk/by-path, by the kernel's name; a multipath disk has several
 * @param sizeBytes 0 if the OSD has not reported it
 * @param smart the verdict on the latest SMART data, or why there is none
 * @param output smartctl's output; empty if there is none
 */
public record Device(
        String id,
        String host,
        SortedMap<String, String> paths,
        SortedSet<Integer> osds,
        String model,
        String serial,
        long sizeBytes,
        SmartReport smart,
        String output) {
    public List<String> daemons() {
        return osds.stream().map(osd -> "osd." + osd).toList();
    }

    /** Returns the places of the disk, such as {@code host-a:sda}. */
    public String places() {
        return String.join(
                " ", paths.keySet().stream().map(dev -> host + ":" + dev).toList());
    }

    /** Returns Ceph's members, followed by the model, the serial number, the size and the health. */
    public Json json() {
        Json json = Json.object()
                .put("devid", id)
                .put(
                        "location",
                        Json.list(
                                paths.entrySet(),
                                path -> Json.object()
                                        .put("host", host)
                                        .put("dev", path.getKey())
                                        .put("path", path.getValue())))
                .put("daemons", daemons());
        if (smart.wear() != null) {
            json.put("wear_level", smart.wear());
        }
        return json.put("model", model)
                .put("serial", serial)
                .put("size", sizeBytes)
                .put("health", smart.health())
                .put("reason", smart.reason())
                .put("checked", smart.time());
    }
}
