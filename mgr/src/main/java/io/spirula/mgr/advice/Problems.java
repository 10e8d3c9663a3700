package io.spirula.mgr.advice;

import io.spirula.common.config.HostName;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.mgr.gateway.KnownGateway;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the problems of a cluster. Causes come first, with their steps. Each failed health check that no cause explains
 * follows with its details, so that no check is lost.
 */
public final class Problems {
    private static final List<String> SEVERITIES = List.of(HealthCheck.ERR, HealthCheck.WARN, HealthCheck.OK);
    static final Comparator<Problem> WORST_FIRST =
            Comparator.comparingInt(problem -> SEVERITIES.indexOf(problem.severity()));

    /** The checks that only say the same as another one in other words. */
    private static final List<Set<String>> SYNONYMS = List.of(
            Set.copyOf(ServiceProblems.OF_MDS),
            Set.of("OSD_DOWN", "SERVER_DOWN"),
            Set.of("OSD_FULL", "POOL_FULL"),
            Set.of("OSD_BACKFILLFULL", "POOL_BACKFILLFULL"),
            Set.of("OSD_NEARFULL", "POOL_NEARFULL"));

    private static final Pattern PG = Pattern.compile("^pg (\\d+\\.\\p{XDigit}+) ");
    private static final int STEPS_MAX = 3;

    private Problems() {}

    /** Returns the problems, with those of muted checks. */
    public static List<Problem> of(Evidence cluster) {
        OsdProblems osds = new OsdProblems(cluster);
        ServiceProblems services = new ServiceProblems(cluster);
        SettingProblems settings = new SettingProblems(cluster);
        SpaceProblems space = new SpaceProblems(cluster);
        List<Outage> outages = new ArrayList<>(osds.outages());
        outages.addAll(services.outages());
        HostsInMaintenance maintenance = new HostsInMaintenance(cluster);
        List<Outage> unplanned = outages.stream()
                .filter(outage -> !maintenance.contains(outage.daemon().host()))
                .toList();
        List<Problem> causes = Stream.of(
                        Outage.byHost(cluster, unplanned, workingHosts(cluster)).stream(),
                        osds.partlyUnreachable(),
                        maintenance.problems(),
                        services.closedFileSystems(),
                        settings.flags(),
                        settings.groupFlags(maintenance),
                        space.fullOsds(),
                        space.quotas(),
                        settings.impossibleLayouts(),
                        osds.suspectDisks(),
                        services.certificates(),
                        osds.leftOut())
                .flatMap(problems -> problems)
                .sorted(WORST_FIRST)
                .toList();
        Set<String> explained = new HashSet<>();
        causes.forEach(cause -> explained.add(cause.code()));
        outages.forEach(outage -> explained.add(outage.problem().code()));
        if (outages.stream().anyMatch(outage -> outage.problem().code().equals(OsdProblems.UNREACHABLE))) {
            explained.add("OSD_DOWN");
        }
        if (maintenance.problems().findAny().isPresent()) {
            explained.add("OSD_FLAGS"); // Each flag that the maintenance has not set is a cause already.
        }
        Stream<Problem> others = cluster.state().health().checks().values().stream()
                .filter(check -> !isExplained(check.code(), explained))
                .map(check -> ofCheck(cluster, check, !causes.isEmpty()))
                .sorted(WORST_FIRST);
        return Stream.concat(causes.stream(), others).toList();
    }

    /** Returns the problems of one OSD, even if its whole host is down. */
    public static List<Problem> ofOsd(Evidence cluster, long osd) {
        OsdProblems osds = new OsdProblems(cluster);
        HostsInMaintenance maintenance = new HostsInMaintenance(cluster);
        Stream<Problem> down = osds.outages().stream()
                .filter(outage -> !maintenance.contains(outage.daemon().host()))
                .map(Outage::problem);
        return Stream.of(down, osds.partlyUnreachable(), osds.suspectDisks(), osds.leftOut())
                .flatMap(problems -> problems)
                .filter(problem -> problem.facts().getFirst().value().equals("osd." + osd))
                .toList();
    }

    /** Returns the step that gives the console a user of its own on the gateway at a URL. */
    public static Step connectGateway(Evidence cluster, String uid, List<String> connection) {
        String create = cluster.tool(
                "radosgw-admin",
                "user",
                "create",
                "--uid=" + uid,
                "--display-name=Console",
                "--admin",
                "--caps=user-policy=*");
        String connect =
                cluster.tool("ceph", "dashboard", "connect-rgw") + " " + Installation.words(connection.stream());
        return Step.run("Create a user for the console.", cluster.leader().host(), create + " | " + connect + " -i -");
    }

    private static boolean isExplained(String code, Set<String> explained) {
        return explained.contains(code.replaceFirst("^OSD_.+_DOWN$", "OSD_DOWN"))
                || SYNONYMS.stream()
                        .anyMatch(same -> same.contains(code) && same.stream().anyMatch(explained::contains));
    }

    private static Set<String> workingHosts(Evidence cluster) {
        var state = cluster.state();
        return Stream.of(
                        cluster.osds()
                                .filter(cluster.map()::isUp)
                                .mapToObj(id -> cluster.osd(id).metadata()),
                        state.quorum().stream()
                                .map(rank -> state.metadata()
                                        .ofMonitor(state.monMap().ranks().get(rank))),
                        state.fsMap().daemons().values().stream()
                                .filter(mds -> !mds.isLaggy())
                                .map(MdsInfo::gid)
                                .map(state.metadata()::ofMds),
                        cluster.gateways().stream()
                                .filter(KnownGateway::up)
                                .map(gateway ->
                                        Map.of("hostname", gateway.report().host())))
                .flatMap(all -> all)
                .map(metadata -> HostName.brief(metadata.getOrDefault("hostname", "")))
                .collect(Collectors.toSet());
    }

    private static Problem ofCheck(Evidence cluster, HealthCheck check, boolean hasCause) {
        String logged = "(" + check.code() + ")";
        Instant since = cluster.lastLogged(entry -> entry.text().startsWith("Health check failed: ")
                        && entry.text().endsWith(logged))
                .map(entry -> entry.stamp())
                .orElse(null);
        List<String> pgs = check.detail().stream()
                .map(PG::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1))
                .limit(STEPS_MAX)
                .toList();
        List<Step> steps = switch (check.code()) {
            case "PG_DAMAGED" ->
                pgs.stream()
                        .map(pg -> cluster.ceph("Repair PG " + pg + " from its good copies.", "pg", "repair", pg)
                                .button("Repair " + pg, "pg repair", "pgid", pg)
                                .see("/pgs/" + pg))
                        .toList();
            case "RECENT_CRASH" -> crashSteps(cluster);
            case "MON_CLOCK_SKEW" -> onMonitors(cluster, check, "Synchronize the clock.", "timedatectl set-ntp true");
            case "MON_DISK_LOW", "MON_DISK_CRIT" ->
                onMonitors(cluster, check, "Free space on the file system of the monitor's store.", "df -h");
            default ->
                pgs.stream()
                        .limit(1)
                        .map(pg -> Step.say((hasCause ? "This probably follows from a problem above. " : "")
                                        + "The page of a PG says what it waits for.")
                                .see("/pgs/" + pg))
                        .toList();
        };
        List<String> reasons = check.detail();
        if (check.code().equals("RECENT_CRASH") && !cluster.crashes().isEmpty()) {
            reasons = cluster.crashes().reversed().stream()
                    .map(crash -> crash.daemon() + " at " + crash.time() + ": " + crash.message())
                    .toList();
        } else if (hasCause && Set.of("PG_DEGRADED", "PG_AVAILABILITY").contains(check.code())) {
            reasons = List.of(); // A line for each PG would hide the causes.
        }
        return new Problem(check.code(), check.severity(), check.summary(), since, List.of(), reasons, steps);
    }

    private static List<Step> crashSteps(Evidence cluster) {
        return cluster.crashes().reversed().stream()
                .limit(1)
                .flatMap(crash -> Stream.of(
                        cluster.ceph("Keep the newest report for a bug report.", "crash", "info", crash.id()),
                        cluster.ceph("Then archive the reports.", "crash", "archive-all")
                                .button("Archive the crashes", "crash archive-all")))
                .toList();
    }

    private static List<Step> onMonitors(Evidence cluster, HealthCheck check, String text, String command) {
        return cluster.state().monMap().ranks().stream()
                .filter(name -> !cluster.details(check.code(), "mon." + name).isEmpty())
                .map(name -> Step.run(text, cluster.monitor(name).host(), command))
                .distinct()
                .toList();
    }
}
