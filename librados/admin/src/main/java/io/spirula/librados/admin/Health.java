package io.spirula.librados.admin;

import java.util.List;

/**
 * The health of a cluster. Ceph: {@code ceph health detail}.
 *
 * @param severity the highest severity of the checks that are not muted
 * @param checks the health checks that have failed
 */
public record Health(Severity severity, List<Check> checks) {
    /** The severity of a condition, in ascending order. */
    public enum Severity {
        /** Nothing needs attention. Ceph: HEALTH_OK. */
        OK,
        /** An operator should look at the cluster. Ceph: HEALTH_WARN. */
        WARNING,
        /** Data is unavailable or at risk. Ceph: HEALTH_ERR. */
        ERROR;

        static Severity of(String name) {
            return switch (name) {
                case "HEALTH_OK" -> OK;
                case "HEALTH_WARN" -> WARNING;
                default -> ERROR;
            };
        }
    }

    /**
     * A health check that has failed.
     *
     * @param code the check's name, such as {@code OSD_DOWN}
     * @param severity how bad the condition is
     * @param summary one line for people
     * @param details further lines, such as one for each affected OSD
     * @param isMuted whether an operator has silenced the check with {@code ceph health mute}
     */
    public record Check(String code, Severity severity, String summary, List<String> details, boolean isMuted) {
        static Check decode(String code, JsonValue json) {
            return new Check(
                    code,
                    Severity.of(json.text("severity")),
                    json.get("summary").text("message"),
                    json.list("detail").stream()
                            .map(line -> line.text("message"))
                            .toList(),
                    Boolean.parseBoolean(json.text("muted")));
        }
    }

    static Health decode(JsonValue json) {
        return new Health(
                Severity.of(json.text("status")),
                json.get("checks").members().entrySet().stream()
                        .map(check -> Check.decode(check.getKey(), check.getValue()))
                        .toList());
    }
}
