package io.spirula.mgr.health;

import io.spirula.common.maps.HealthCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The results of health checks that read every PG. A large cluster cannot repeat them for each {@code ceph status}. */
final class CachedChecks {
    private static final int PGS_PER_STEP = 250_000;

    private final Duration step;
    private @Nullable List<HealthCheck> raised;
    private long checkedNanos;

    /** @param step how long the results last for every {@link #PGS_PER_STEP} PGs */
    CachedChecks(Duration step) {
        this.step = step;
    }

    List<HealthCheck> get(int pgs, long nowNanos, Consumer<Consumer<HealthCheck>> checks) {
        if (raised == null || nowNanos - checkedNanos >= step.toNanos() * (pgs / PGS_PER_STEP)) {
            List<HealthCheck> fresh = new ArrayList<>();
            checks.accept(fresh::add);
            raised = fresh;
            checkedNanos = nowNanos;
        }
        return raised;
    }
}
