package io.spirula.librados;

import io.spirula.common.config.Config;
import java.time.Duration;

/**
 * A client's limits. A timeout of 0 in Ceph's configuration means that calls wait for ever; here it means the default,
 * because no call may hang.
 */
final class RadosSettings {
    final Duration connectTimeout;
    final Duration operationTimeout;
    final Duration monitorTimeout;
    final Duration notifyTimeout;
    final int operationsInFlight;
    final int bytesInFlight;

    RadosSettings(Config config) {
        connectTimeout = span(config, "client_mount_timeout", 300);
        operationTimeout = span(config, "rados_osd_op_timeout", 300);
        monitorTimeout = span(config, "rados_mon_op_timeout", 300);
        notifyTimeout = span(config, "client_notify_timeout", 10);
        operationsInFlight = Math.clamp(config.integer("objecter_inflight_ops", 1024), 1, 1 << 20);
        bytesInFlight = Math.clamp(config.integer("objecter_inflight_op_bytes", 100 << 20), 1 << 20, 1 << 30);
    }

    private static Duration span(Config config, String option, int defaultSeconds) {
        Duration fallback = Duration.ofSeconds(defaultSeconds);
        Duration set = config.span(option, fallback);
        return set.isZero() || set.isNegative() ? fallback : set;
    }
}
