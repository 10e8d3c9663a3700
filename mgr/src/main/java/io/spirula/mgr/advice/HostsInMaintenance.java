package io.spirula.mgr.advice;

import io.spirula.common.maps.HealthCheck;
import java.util.List;
import java.util.stream.Stream;

/** The advice for hosts whose daemons {@code spirula maintenance} has stopped. Nobody should start these by hand. */
record HostsInMaintenance(Evidence cluster) {
    private static final String CODE = "HOST_IN_MAINTENANCE";

    /** Returns the lines of the health check, each of which begins with "host NAME". */
    private List<String> details() {
        HealthCheck check = cluster.check(CODE);
        return check == null ? List.of() : check.detail();
    }

    private static String host(String detail) {
        return detail.replaceFirst("^host (\\S+) .*", "$1");
    }

    boolean contains(String host) {
        return details().stream().anyMatch(line -> Evidence.isSameHost(host(line), host));
    }

    Stream<Problem> problems() {
        return details().stream()
                .map(line -> new Problem(
                        CODE,
                        HealthCheck.WARN,
                        "The host " + host(line) + " is in maintenance",
                        null,
                        List.of(Problem.Fact.of("Host", host(line))),
                        List.of(ServiceProblems.sentence(line.replaceFirst(";.*", ""))),
                        List.of(cluster.spirula(
                                "When the work is done, start its daemons.", "maintenance", "exit", host(line)))));
    }
}
