package io.spirula.mgr.prometheus;

import io.spirula.common.command.Json;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.types.EntityAddr;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the metrics endpoints of all monitors, OSDs and metadata servers for Prometheus's service discovery. The label
 * {@code instance} is {@code HOST:DAEMON} instead of {@code HOST:PORT}, because a daemon's port changes when it
 * restarts. Ceph's Grafana dashboards take the part before the colon as the host.
 */
public final class ScrapeTargets {
    private ScrapeTargets() {}

    /**
     * Returns the scrape targets in the JSON format of Prometheus's service discovery.
     *
     * @param monitorPort the port of the monitors' metrics endpoints
     */
    public static String json(ClusterSnapshot state, int monitorPort) {
        Map<String, Json> targets = new LinkedHashMap<>(); // The daemons of one process may share an address.
        for (MonInfo mon : state.monmap().members()) {
            if (mon.isPlaced()) {
                Map<String, String> metadata = state.monitors().getOrDefault(mon.name(), Map.of());
                String host = mon.addrs().front().host();
                add(targets, address(host, monitorPort), metadata.getOrDefault("hostname", host), "mon." + mon.name());
            }
        }
        state.osds().forEach((id, metadata) -> {
            if (!metadata.metricsAddr().isEmpty() && state.osdmap().isUp(id)) {
                add(targets, metadata.metricsAddr(), metadata.hostname(), "osd." + id);
            }
        });
        for (FsMetrics.MdsReport mds : state.fileSystems().daemons()) {
            if (!mds.metricsAddress().isEmpty()) {
                add(targets, mds.metricsAddress(), mds.metadata().getOrDefault("hostname", ""), mds.name());
            }
        }
        return Json.render(List.copyOf(targets.values()), "json").utf8();
    }

    private static String address(String host, int port) {
        return EntityAddr.msgr2(host, port, 0).hostPort();
    }

    private static void add(Map<String, Json> targets, String address, String host, String daemon) {
        targets.putIfAbsent(
                address,
                Json.object()
                        .put("targets", List.of(address))
                        .put("labels", Json.object().put("instance", host + ":" + daemon)));
    }
}
