package io.spirula.common.maps;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * A failed health check of a map. Ceph: health_check_t.
 *
 * @param code the check's code, such as {@code OSD_DOWN}
 * @param severity HEALTH_OK, HEALTH_WARN or HEALTH_ERR
 * @param count the number of affected items, such as OSDs or pools
 */
public record HealthCheck(String code, String severity, String summary, long count, List<String> detail) {
    public static final String OK = "HEALTH_OK";
    public static final String WARN = "HEALTH_WARN";
    public static final String ERR = "HEALTH_ERR";

    public HealthCheck {
        detail = List.copyOf(detail);
    }

    /** Returns a warning with one line of detail for each affected item, or nothing if there are no lines. */
    public static Optional<HealthCheck> warningFor(
            List<String> lines, String code, IntFunction<String> summaryOfCount) {
        return lines.isEmpty()
                ? Optional.empty()
                : Optional.of(new HealthCheck(code, WARN, summaryOfCount.apply(lines.size()), lines.size(), lines));
    }
}
