package io.spirula.librados.call;

import static io.spirula.common.config.ClientConf.CLIENT_MOUNT_TIMEOUT;
import static io.spirula.common.config.ClientConf.CLIENT_NOTIFY_TIMEOUT;
import static io.spirula.common.config.ClientConf.OBJECTER_INFLIGHT_OPS;
import static io.spirula.common.config.ClientConf.OBJECTER_INFLIGHT_OP_BYTES;
import static io.spirula.common.config.ClientConf.RADOS_MON_OP_TIMEOUT;
import static io.spirula.common.config.ClientConf.RADOS_OSD_OP_TIMEOUT;

import io.spirula.common.config.Config;
import io.spirula.common.config.Setting;
import java.time.Duration;

/**
 * A client's timeouts and in-flight limits. In upstream Ceph a timeout of 0 means no timeout; here it selects the
 * default, so that no call can hang.
 */
public final class RadosSettings {
    /** The default for the timeouts that are unlimited by default in upstream Ceph. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    public final Duration connectTimeout;
    public final Duration operationTimeout;
    public final Duration monitorTimeout;
    public final Duration notifyTimeout;
    public final int operationsInFlight;
    public final int bytesInFlight;

    public RadosSettings(Config config) {
        connectTimeout = span(config, CLIENT_MOUNT_TIMEOUT);
        operationTimeout = span(config, RADOS_OSD_OP_TIMEOUT);
        monitorTimeout = span(config, RADOS_MON_OP_TIMEOUT);
        notifyTimeout = span(config, CLIENT_NOTIFY_TIMEOUT);
        operationsInFlight = limit(config.get(OBJECTER_INFLIGHT_OPS), 1, 1 << 20);
        bytesInFlight = limit(config.get(OBJECTER_INFLIGHT_OP_BYTES), 1 << 20, 1 << 30);
    }

    /** Returns a limit within its bounds. As in Ceph, 0 lifts it. */
    private static int limit(long configured, int least, int most) {
        return configured == 0 ? most : Math.clamp(configured, least, most);
    }

    private static Duration span(Config config, Setting<Duration> option) {
        Duration set = config.get(option);
        Duration usual = option.defaultValue().isZero() ? TIMEOUT : option.defaultValue();
        return set.isPositive() ? ArgumentChecks.timeout(set) : usual;
    }
}
