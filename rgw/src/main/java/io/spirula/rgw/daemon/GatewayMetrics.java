package io.spirula.rgw.daemon;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.admin.http.PrometheusScrapeHandler;
import io.spirula.common.config.Config;
import io.spirula.common.config.HostName;
import io.spirula.common.daemon.MetricsEndpoint;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricType;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.msgr.netty.NettyReactor;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The Prometheus endpoint of a gateway. */
final class GatewayMetrics implements AutoCloseable {
    /**
     * The configuration default that turns the gateway's Prometheus endpoint off. The manager's service discovery does
     * not list gateways, so the endpoint is useful only on a port that the operator has chosen.
     */
    private static final Map<String, String> NO_METRICS = Map.of("exporter_http_port", "-1");

    private final Config config;
    private final NettyReactor reactor;
    private final MetricsEndpoint endpoint;

    GatewayMetrics(Config config, NettyReactor reactor) {
        this.config = config;
        this.reactor = reactor;
        this.endpoint = new MetricsEndpoint(config.withDefaults(NO_METRICS), "0.0.0.0");
    }

    /** Answers scrapes with the metrics of a gateway from now on. */
    void serve(GatewayServer gateway, @Nullable BackupSchedule backups) {
        PrometheusScrapeHandler.MetricsCollector own = withMetadata(
                MetricsEndpoint.counters(reactor, gateway.counters(), Labels.of("instance_id", instance())));
        endpoint.setSource(() -> addMetrics(own.read(), gateway, backups));
    }

    /** Returns a name that no other gateway of the cluster has. */
    private String instance() {
        return HostName.brief() + "." + config.name().id();
    }

    /**
     * Returns a metrics source that adds the gauge {@code ceph_rgw_metadata} (daemon name, host and version) to the
     * gateway's counters. Source: pybind/mgr/prometheus/module.py, RGW_METADATA.
     */
    private PrometheusScrapeHandler.MetricsCollector withMetadata(PrometheusScrapeHandler.MetricsCollector counters) {
        Labels metadata = Labels.of(
                "ceph_daemon",
                "rgw." + config.name().id().replaceFirst("^rgw\\.", ""),
                "hostname",
                HostName.brief(),
                "ceph_version",
                ReportedCephVersion.LONG,
                "instance_id",
                instance());
        return () -> counters.read()
                .family("ceph_rgw_metadata", MetricType.GAUGE, "RGW Metadata")
                .sample(metadata, 1);
    }

    /** Adds the metrics that are no performance counters. */
    private PrometheusTextWriter addMetrics(
            PrometheusTextWriter out, GatewayServer gateway, @Nullable BackupSchedule backups) {
        if (backups != null) {
            backups.addMetrics(out, Labels.of("instance_id", instance()));
        }
        out.family("ceph_rgw_clock_error_seconds", MetricType.GAUGE, "Time by which a distrusted clock is ahead")
                .sample(
                        Labels.of("instance_id", instance()),
                        reactor.clockGuard().error().toSeconds());
        SyncMetrics.add(out, gateway.site(), instance());
        return ReplicationMetrics.add(
                out, gateway.replication().statuses(), reactor.clock().now(), instance());
    }

    @Override
    public void close() {
        endpoint.close();
    }
}
