package io.spirula.common.health;

import io.spirula.common.maps.HealthCheck;
import java.util.List;
import java.util.function.Consumer;

/** Raises HEALTH_WARN checks whose count is the number of their detail lines. */
public final class HealthWarningFactory {
    private HealthWarningFactory() {}

    /** Passes a HEALTH_WARN check to {@code checks}, unless {@code details} is empty. */
    public static void ifAny(Consumer<HealthCheck> checks, String code, String summary, List<String> details) {
        if (!details.isEmpty()) {
            checks.accept(new HealthCheck(code, HealthCheck.WARN, summary, details.size(), details));
        }
    }
}
