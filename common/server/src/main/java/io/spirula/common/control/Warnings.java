package io.spirula.common.control;

import io.spirula.common.maps.HealthCheck;
import java.util.List;
import java.util.function.Consumer;

/** Raises the health checks that count their own details. */
public final class Warnings {
    private Warnings() {}

    /** Raises a warning unless there are no details. */
    public static void ifAny(Consumer<HealthCheck> checks, String code, String summary, List<String> details) {
        if (!details.isEmpty()) {
            checks.accept(new HealthCheck(code, HealthCheck.WARN, summary, details.size(), details));
        }
    }
}
