package io.spirula.common.config;

import io.spirula.common.types.EntityAddrs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The current addresses of the monitors in {@code mon_host}, for callers on a reactor. Each call returns the result of
 * the last lookup, and starts the next on another thread. Without host names, the result is empty and no thread starts.
 */
public final class MonHostLookup implements Supplier<List<EntityAddrs>> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final String monHost;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile List<EntityAddrs> latest = List.of();

    public MonHostLookup(String monHost) {
        this.monHost = monHost;
    }

    @Override
    public List<EntityAddrs> get() {
        if (MonHostParser.hasNames(monHost) && isRunning.compareAndSet(false, true)) {
            Thread.ofPlatform().name("mon-host-lookup").daemon().start(this::lookUp);
        }
        return latest;
    }

    /** Leaves out the names without an address. The caller reports that it reaches no monitor. */
    private void lookUp() {
        try {
            latest = MonHostParser.resolvable(monHost, new SystemNameService(TIMEOUT)).monitors().stream()
                    .map(monitor -> MonHostParser.onlyMsgr2(MonHostParser.withUsualPort(monitor)))
                    .filter(monitor -> !monitor.isEmpty())
                    .toList();
        } finally {
            isRunning.set(false);
        }
    }
}
