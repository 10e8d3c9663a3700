package io.spirula.mgr.prometheus;

import io.spirula.common.metrics.text.PrometheusTextWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The part of an OSD's metadata that its metrics show.
 *
 * @param upFrom the OSD map epoch in which the OSD booted and reported this metadata
 * @param disks the names of its disks, such as {@code sda}
 * @param metricsAddr the address of the OSD's own metrics endpoint; empty if it has none
 */
record OsdMetadata(
        int upFrom,
        String hostname,
        String version,
        String objectStore,
        String frontInterface,
        String backInterface,
        List<String> disks,
        String metricsAddr) {
    static OsdMetadata of(int upFrom, Map<String, String> all) {
        return new OsdMetadata(
                upFrom,
                all.getOrDefault("hostname", ""),
                all.getOrDefault("ceph_version", ""),
                all.getOrDefault("osd_objectstore", ""),
                all.getOrDefault("front_iface", ""),
                all.getOrDefault("back_iface", ""),
                Stream.of(all.getOrDefault("devices", "").split(","))
                        .filter(disk -> !disk.isEmpty())
                        .toList(),
                all.getOrDefault(PrometheusTextWriter.ENDPOINT_ADDRESS, ""));
    }
}
