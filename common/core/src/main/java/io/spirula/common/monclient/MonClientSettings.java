package io.spirula.common.monclient;

import static io.spirula.common.config.ClientConf.MON_CLIENT_HUNT_INTERVAL;
import static io.spirula.common.config.ClientConf.MON_CLIENT_HUNT_PARALLEL;
import static io.spirula.common.config.ClientConf.MON_CLIENT_PING_INTERVAL;
import static io.spirula.common.config.ClientConf.MON_CLIENT_PING_TIMEOUT;
import static io.spirula.common.config.ClientConf.MON_HOST;

import io.spirula.common.config.Config;
import io.spirula.common.config.MonHostLookup;
import io.spirula.common.types.EntityAddrs;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * The timeouts and limits of a {@link MonClient}. Ceph: mon_client_*.
 *
 * @param hostname this host's name, which the monitors show in their lists of sessions
 * @param parallelHunt the number of monitors to try in parallel (mon_client_hunt_parallel)
 * @param huntInterval the duration of the first round of the hunt (mon_client_hunt_interval)
 * @param huntIntervalMax the longest duration of a round
 * @param pingInterval the time between keepalives (mon_client_ping_interval)
 * @param pingTimeout the time without an answer after which the session is lost (mon_client_ping_timeout)
 * @param lookup returns further addresses to try if the known monitors do not answer, without blocking
 */
public record MonClientSettings(
        String hostname,
        int parallelHunt,
        Duration huntInterval,
        Duration huntIntervalMax,
        Duration pingInterval,
        Duration pingTimeout,
        Supplier<List<EntityAddrs>> lookup) {
    public static final MonClientSettings DEFAULTS = new MonClientSettings(
            "",
            3,
            Duration.ofSeconds(3),
            Duration.ofSeconds(30),
            Duration.ofSeconds(10),
            Duration.ofSeconds(30),
            new MonHostLookup(""));

    public static MonClientSettings of(Config config) {
        Duration hunt = config.get(MON_CLIENT_HUNT_INTERVAL);
        return new MonClientSettings(
                config.host(),
                Math.clamp(config.get(MON_CLIENT_HUNT_PARALLEL), 1, 100),
                hunt,
                Duration.ofMillis(
                        // Avoids Duration.multipliedBy, which loads BigDecimal and would slow down the start of every
                        // command.
                        10 * hunt.toMillis()),
                config.get(MON_CLIENT_PING_INTERVAL),
                config.get(MON_CLIENT_PING_TIMEOUT),
                new MonHostLookup(config.get(MON_HOST)));
    }

    /** Returns these settings with a ping timeout of at most {@code limit}, and at least four pings in that time. */
    public MonClientSettings withPingTimeoutAtMost(Duration limit) {
        Duration interval = Collections.min(List.of(pingInterval, limit.dividedBy(4)));
        Duration timeout = Collections.min(List.of(pingTimeout, limit));
        return new MonClientSettings(hostname, parallelHunt, huntInterval, huntIntervalMax, interval, timeout, lookup);
    }
}
