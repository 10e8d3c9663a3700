package io.spirula.mgr.advice;

import io.spirula.common.config.HostName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A daemon that is down.
 *
 * @param problem the advice for the daemon alone
 * @param mayShareHost false if the daemon is known to run, so that its host is not the cause
 */
record Outage(Installation daemon, Problem problem, boolean mayShareHost) {
    /**
     * Returns the problems of some outages. Several on a host where nothing runs become one problem of that host.
     *
     * @param workingHosts the hosts of the daemons that are up, without their domains
     */
    static List<Problem> byHost(Evidence cluster, List<Outage> outages, Set<String> workingHosts) {
        Map<String, List<Outage>> hosts = new LinkedHashMap<>();
        outages.forEach(outage -> hosts.computeIfAbsent(HostName.brief(outage.daemon.host()), _ -> new ArrayList<>())
                .add(outage));
        List<Problem> problems = new ArrayList<>();
        hosts.forEach((host, down) -> {
            boolean isWhole = down.size() > 1
                    && !host.isEmpty()
                    && !workingHosts.contains(host)
                    && down.stream().allMatch(Outage::mayShareHost);
            if (isWhole) {
                problems.addFirst(ofHost(cluster, host, down));
            } else {
                down.forEach(outage -> problems.add(outage.problem));
            }
        });
        return problems;
    }

    private static Problem ofHost(Evidence cluster, String host, List<Outage> down) {
        List<Installation> daemons = down.stream().map(Outage::daemon).toList();
        Installation first = daemons.getFirst();
        Problem worst =
                down.stream().map(Outage::problem).min(Problems.WORST_FIRST).orElseThrow();
        Instant since = down.stream()
                .map(outage -> outage.problem.since())
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
        List<Step> steps = List.of(
                Step.say("Check that " + host + " has power and that the other hosts reach it."),
                Installation.restart(daemons),
                first.log("If that does not help, the log has the reason."),
                cluster.spirula("If the host is lost for good, add another one, and remove it.", "remove-host", host)
                        .see("/docs/operate/operations?at=removing-a-host"));
        return new Problem(
                worst.code(),
                worst.severity(),
                "All daemons of " + host + " are down",
                since,
                List.of(
                        Problem.Fact.of("Host", host),
                        Problem.Fact.of(
                                "Daemons",
                                String.join(
                                        ", ",
                                        daemons.stream()
                                                .map(Installation::daemon)
                                                .toList()))),
                down.stream()
                        .flatMap(outage -> outage.problem.reasons().stream()
                                .limit(1)
                                .map(reason -> outage.daemon.daemon() + ": " + reason))
                        .toList(),
                steps);
    }
}
