package io.spirula.mgr.advice;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.mgr.gateway.KnownGateway;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The advice for monitors, metadata servers and S3 gateways that are down. */
record ServiceProblems(Evidence cluster) {
    /** The checks that a missing metadata server raises, the most telling first. */
    static final List<String> OF_MDS = List.of(
            "MDS_ALL_DOWN", "FS_WITH_FAILED_MDS", "MDS_UP_LESS_THAN_MAX", "MDS_INSUFFICIENT_STANDBY", "FS_DEGRADED");

    private static final String CERTIFICATE = "RGW_CERTIFICATE_EXPIRING";

    List<Outage> outages() {
        return Stream.of(monitors(), metadataServers(), gateways())
                .flatMap(outages -> outages)
                .toList();
    }

    private Stream<Outage> monitors() {
        List<String> names = cluster.state().monMap().ranks();
        Set<Integer> quorum = cluster.state().quorum();
        int spare = quorum.size() - (names.size() / 2 + 1);
        Instant since = cluster.lastLogged(entry -> entry.text().matches("Health check failed: .*\\(MON_DOWN\\)"))
                .map(LogEntry::stamp)
                .orElse(null);
        return names.stream()
                .filter(name -> !quorum.isEmpty() && !quorum.contains(names.indexOf(name)))
                .map(name -> outage(
                        cluster.monitor(name),
                        "MON_DOWN",
                        HealthCheck.WARN,
                        since,
                        List.of(
                                "It is out of the quorum: the other monitors do not hear from it at "
                                        + cluster.state()
                                                .monMap()
                                                .monitor(names.indexOf(name))
                                                .addrs()
                                                .front()
                                                .hostPort()
                                        + ".",
                                spare > 0
                                        ? "The cluster can lose " + spare + " more."
                                        : "If one more monitor fails, the cluster stops."),
                        List.of()));
    }

    /**
     * Returns the metadata servers that are silent. The map forgets those that it has replaced, so while a file system
     * lacks servers, each one that has a key and is not in the map counts, too.
     */
    private Stream<Outage> metadataServers() {
        FsMap map = cluster.state().fsMap();
        HealthCheck check = OF_MDS.stream()
                .filter(code -> !code.equals("FS_DEGRADED") && cluster.check(code) != null)
                .map(cluster::check)
                .findFirst()
                .orElse(null);
        String code = check == null ? "" : check.code();
        String severity = check == null ? HealthCheck.WARN : check.severity();
        List<Outage> outages = new ArrayList<>();
        for (MdsInfo mds : map.daemons().values()) {
            if (mds.isLaggy()) {
                var daemon = new Installation(
                                "mds." + mds.name(), cluster.state().metadata().ofMds(mds.gid()))
                        .confirmedBy(cluster.leader());
                String effect = mds.holdsRank()
                        ? "It is the metadata server of the file system "
                                + map.fileSystem(map.roleOf(mds.gid())).name() + ", whose clients wait for it."
                        : "It was a standby.";
                outages.add(outage(
                        daemon,
                        code,
                        severity,
                        mds.laggySince(),
                        List.of("It has stopped reporting to the monitors.", effect),
                        List.of()));
            }
        }
        if (check != null) {
            Set<String> known = map.daemons().values().stream()
                    .map(mds -> "mds." + mds.name())
                    .collect(Collectors.toSet());
            cluster.state().keys().keySet().stream()
                    .map(Object::toString)
                    .filter(name -> name.startsWith("mds.") && !known.contains(name))
                    .forEach(name -> outages.add(absentMds(name, check)));
        }
        return outages.stream();
    }

    private Outage absentMds(String name, HealthCheck check) {
        Instant since = cluster.lastLogged(entry -> entry.text().contains("daemon " + name + " is removed")
                        || entry.text().matches("Health check failed: .*\\(" + check.code() + "\\)"))
                .map(LogEntry::stamp)
                .orElse(null);
        // A server names its metadata server after its host, perhaps with a prefix: see KnownDisk.
        Installation daemon = cluster.guess(name, name.replaceFirst("^mds\\.(on-|host-(?=\\d))?", ""));
        List<String> reasons = List.of("It has a key, but does not report to the monitors.", sentence(check.summary()));
        return outage(daemon, check.code(), check.severity(), since, reasons, List.of());
    }

    private Stream<Outage> gateways() {
        boolean isServed = cluster.gateways().stream().anyMatch(KnownGateway::up);
        HealthCheck check = cluster.check("RGW_DOWN");
        return cluster.gateways().stream()
                .filter(gateway -> !gateway.up())
                .map(gateway -> outage(
                        cluster.gateway(gateway),
                        "RGW_DOWN",
                        check == null ? HealthCheck.WARN : check.severity(),
                        gateway.since(),
                        List.of(
                                gateway.report().failure().isEmpty()
                                        ? "The S3 gateway has stopped reporting to the manager."
                                        : "It cannot serve: " + gateway.report().failure(),
                                isServed ? "Other gateways are up." : "No gateway is up, so S3 is not served."),
                        List.of(cluster.ceph(
                                        "If you have removed it on purpose, let the cluster forget it.",
                                        "rgw",
                                        "gateway",
                                        "rm",
                                        gateway.name())
                                .button("Forget " + gateway.name(), "rgw gateway rm", "name", gateway.name()))));
    }

    private Outage outage(
            Installation daemon,
            String code,
            String severity,
            @Nullable Instant since,
            List<String> reasons,
            List<Step> more) {
        List<String> all = new ArrayList<>(reasons);
        cluster.crashes().reversed().stream()
                .filter(crash -> crash.daemon().equals(daemon.daemon()))
                .filter(crash -> since == null || crash.time().isAfter(since.minusSeconds(120)))
                .limit(1)
                .forEach(crash -> all.addFirst("It has crashed: " + crash.message()));
        if (code.equals("MON_DOWN") && cluster.serverRuns(daemon) && !daemon.hasHome()) {
            all.add("Its server runs. A monitor is on one of the disks, and fails with it.");
        }
        List<Step> steps = new ArrayList<>(
                List.of(cluster.restart(daemon), daemon.log("If it fails again, its log has the reason.")));
        steps.addAll(more);
        List<Problem.Fact> facts = List.of(Problem.Fact.of("Host", daemon.host()));
        return new Outage(
                daemon, new Problem(code, severity, daemon.daemon() + " is down", since, facts, all, steps), true);
    }

    /** Returns the file systems that an operator has failed or taken down. */
    Stream<Problem> closedFileSystems() {
        return cluster.state().fsMap().fileSystems().values().stream()
                .filter(fs -> fs.has(MdsMap.NOT_JOINABLE) && fs.up().isEmpty())
                .map(fs -> new Problem(
                        cluster.check("MDS_ALL_DOWN") == null ? "" : "MDS_ALL_DOWN",
                        HealthCheck.ERR,
                        "The file system " + fs.name() + " accepts no metadata server",
                        fs.modified(),
                        List.of(),
                        List.of("An operator has run `ceph fs fail`, or has made it not joinable. Its clients wait."),
                        List.of(cluster.ceph("Let a server take it.", "fs", "set", fs.name(), "joinable", "true")
                                .button(
                                        "Make joinable",
                                        "fs set",
                                        "fs_name",
                                        fs.name(),
                                        "var",
                                        "joinable",
                                        "val",
                                        "true"))));
    }

    /** Returns a problem for each gateway whose certificate ends soon. */
    Stream<Problem> certificates() {
        HealthCheck check = cluster.check(CERTIFICATE);
        return check == null
                ? Stream.of()
                : cluster.gateways().stream().flatMap(gateway -> certificate(check, gateway).stream());
    }

    private List<Problem> certificate(HealthCheck check, KnownGateway gateway) {
        List<String> reasons = check.detail().stream()
                .filter(line -> line.contains(" gateway " + gateway.name() + " "))
                .map(ServiceProblems::sentence)
                .toList();
        if (reasons.isEmpty()) {
            return List.of();
        }
        Installation daemon = cluster.gateway(gateway);
        String frontends = gateway.report().frontends();
        return List.of(new Problem(
                CERTIFICATE,
                check.severity(),
                "The certificate of " + gateway.name() + " needs renewing",
                null,
                List.of(
                        Problem.Fact.of("Host", daemon.host()),
                        Problem.Fact.of("Certificate", setting(frontends, "ssl_certificate")),
                        Problem.Fact.of("Private key", setting(frontends, "ssl_private_key"))),
                reasons,
                List.of(
                        Step.say("Write the renewed certificate and its key to these files. The gateway reads them"
                                + " without a restart."),
                        daemon.log("If this warning stays, the log says why the gateway cannot use them."))));
    }

    private static String setting(String frontends, String name) {
        return Stream.of(frontends.split("\\s+", -1))
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    static String sentence(String summary) {
        return summary.isEmpty() ? "" : Character.toUpperCase(summary.charAt(0)) + summary.substring(1) + ".";
    }
}
