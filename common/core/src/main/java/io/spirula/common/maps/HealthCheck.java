package io.spirula.common.maps;

import java.util.List;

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
}
