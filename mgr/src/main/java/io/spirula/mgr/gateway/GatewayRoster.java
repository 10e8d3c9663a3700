package io.spirula.mgr.gateway;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which S3 gateways the cluster expects, from those that it knew and those that report now.
 *
 * <p>A gateway that has reported once is expected from then on, however it ends. Containers get a new host name at each
 * start, so a gateway is forgotten if a new one with the same key takes its place, afterwards or shortly before.
 *
 * @param gateways the expected gateways by their names
 * @param reporting the names of the gateways that report now
 */
record GatewayRoster(SortedMap<String, KnownGateway> gateways, Set<String> reporting) {
    /** The limits keep gateways from filling the monitors' store. Further gateways serve, but are not watched. */
    static final int GATEWAYS_MAX = 512;

    static final int GATEWAYS_OF_A_KEY_MAX = 128;

    /** The time for which a successor may run beside the gateway that it replaces, as in a rolling update. */
    private static final Duration OVERLAP = Duration.ofMinutes(5);

    /**
     * Returns the expected gateways.
     *
     * @param reports the reports of the registered gateways, the newest registration last
     * @param mayStillReport tests by name whether a gateway has had no time to find this manager
     */
    static GatewayRoster of(
            Collection<KnownGateway> known,
            List<GatewayReport> reports,
            Predicate<String> mayStillReport,
            Instant now) {
        GatewayRoster roster = new GatewayRoster(new TreeMap<>(), new HashSet<>());
        known.forEach(roster::put);
        Map<String, List<KnownGateway>> knownByKey =
                known.stream().collect(Collectors.groupingBy(g -> g.report().key()));
        List<GatewayReport> unknown = new ArrayList<>();
        for (GatewayReport report : newest(reports)) {
            knownByKey.getOrDefault(report.key(), List.of()).stream()
                    .filter(gateway -> gateway.report().isSameGateway(report))
                    .findFirst()
                    .ifPresentOrElse(
                            gateway -> roster.putReporting(gateway.reporting(report, now)), () -> unknown.add(report));
        }
        for (KnownGateway gateway : known) {
            if (!roster.reporting.contains(gateway.name()) && !mayStillReport.test(gateway.name())) {
                roster.put(gateway.down(now));
            }
        }
        unknown.stream().limit(GATEWAYS_MAX).forEach(report -> roster.add(report, now));
        List.copyOf(roster.gateways.values()).stream().filter(roster::isGone).forEach(roster::forgetIfReplaced);
        return roster;
    }

    /** Returns one report of each gateway. A second process that cannot start does not hide one that serves. */
    private static Collection<GatewayReport> newest(List<GatewayReport> reports) {
        Map<List<String>, GatewayReport> newest = new LinkedHashMap<>();
        for (GatewayReport report : reports) {
            newest.merge(
                    List.of(report.key(), report.host(), report.frontends()),
                    report,
                    (older, newer) -> older.isServing() && !newer.isServing() ? older : newer);
        }
        return newest.values();
    }

    private void put(KnownGateway gateway) {
        gateways.put(gateway.name(), gateway);
    }

    private void putReporting(KnownGateway gateway) {
        put(gateway);
        reporting.add(gateway.name());
    }

    private boolean isGone(KnownGateway gateway) {
        return !gateway.up() && !reporting.contains(gateway.name());
    }

    private List<KnownGateway> withKeyOf(GatewayReport report) {
        return gateways.values().stream()
                .filter(gateway -> gateway.report().key().equals(report.key()))
                .toList();
    }

    private void add(GatewayReport report, Instant now) {
        List<KnownGateway> siblings = withKeyOf(report);
        KnownGateway gone = siblings.stream()
                .filter(this::isGone)
                .max(Comparator.comparing(gateway -> gateway.report().host().equals(report.host())))
                .orElse(null);
        if (gone != null) {
            putReporting(new KnownGateway(gone.name(), report.isServing(), now, null, report));
        } else if (gateways.size() < GATEWAYS_MAX && siblings.size() < GATEWAYS_OF_A_KEY_MAX) {
            String id = report.keyId();
            String name = id;
            for (int number = 2; gateways.containsKey(name); number++) {
                name = id + ":" + number;
            }
            putReporting(new KnownGateway(name, report.isServing(), now, siblings.isEmpty() ? null : now, report));
        }
    }

    private void forgetIfReplaced(KnownGateway gone) {
        Instant earliest = gone.since().minus(OVERLAP);
        for (KnownGateway other : withKeyOf(gone.report())) {
            Instant added = other.added();
            if (other.up()
                    && added != null
                    && added.isAfter(earliest)
                    && (gone.added() == null || added.isAfter(gone.added()))) {
                gateways.remove(gone.name());
                put(other.asSuccessor());
                return;
            }
        }
    }
}
