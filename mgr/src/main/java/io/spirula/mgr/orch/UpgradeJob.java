package io.spirula.mgr.orch;

import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Upgrade;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restarts the hosts that have installed another package, one at a time. The next one waits until all daemons and all
 * data are back.
 */
record UpgradeJob(Inventory inventory) {
    /** The time after which OSDs that have not started count as failed. */
    private static final Duration START = Duration.ofMinutes(1);

    /** The change that is due, or what the upgrade waits for. */
    record Step(Upgrade next, String waitsFor, boolean needsOperator) {}

    /** Returns the hosts whose servers have yet to restart into their package. */
    List<String> pending() {
        return inventory.servers().stream()
                .filter(host ->
                        inventory.report(host).filter(UpgradeJob::isPending).isPresent())
                .toList();
    }

    private static boolean isPending(HostReport report) {
        return !report.release().installed().equals(report.release().running());
    }

    Step next(Waits waits) {
        Upgrade upgrade = inventory.state().upgrade();
        Upgrade.Turn turn = upgrade.turn();
        if (turn != null && inventory.servers().contains(turn.host())) {
            return follow(upgrade, turn, waits);
        }
        List<String> pending = pending();
        if (turn != null || upgrade.isPaused()) {
            return new Step(
                    upgrade.with(null),
                    upgrade.isPaused() ? "it is paused" : "",
                    upgrade.isPaused() && !pending.isEmpty());
        }
        if (pending.isEmpty()) {
            // The operator's consent to interruptions must not last until the next upgrade.
            boolean isOver =
                    inventory.areReportsComplete() && waits.hasLasted("end of the upgrade", Duration.ofSeconds(30));
            return new Step(isOver ? Upgrade.IDLE : upgrade, "", false);
        }
        Optional<String> unhealthy = unhealthy();
        if (unhealthy.isPresent() && broken().isPresent()) {
            return repair(upgrade, broken().get(), waits);
        }
        if (unhealthy.isPresent()) {
            return new Step(
                    upgrade, unhealthy.get(), waits.hasLasted("health", Duration.ofSeconds(upgrade.patienceSeconds())));
        }
        // The active manager goes last, so that it fails over only once.
        String host = pending.stream()
                .min(Comparator.comparing(inventory.state()::hasManager))
                .orElseThrow();
        return grant(upgrade, host, inventory.runningOn(host), waits);
    }

    private Optional<String> unhealthy() {
        return new StopGate(inventory)
                .unhealthy()
                .or(() -> Optional.of("some PGs have not reported since their OSDs changed")
                        .filter(_ -> !inventory
                                .safety()
                                .areReportsCurrent(inventory.state().disks().stream()
                                        .map(KnownDisk::osd)
                                        .collect(Collectors.toSet()))));
    }

    /** Returns the OSDs that a host should run, if all of them have failed. */
    private List<String> failedOsds(String host) {
        List<String> osds =
                inventory.osdsOf(host).stream().map(osd -> "osd." + osd).toList();
        return new StopGate(inventory).stops(host) || osds.stream().anyMatch(inventory::isRunning)
                ? List.of()
                : inventory.missing(host, osds);
    }

    /**
     * Returns a host whose OSDs fail, and which has installed another package. That happens if it has rebooted into a
     * bad release. The cluster would never be healthy enough for its turn.
     */
    private Optional<String> broken() {
        return pending().stream().filter(host -> !failedOsds(host).isEmpty()).findFirst();
    }

    private Step repair(Upgrade upgrade, String host, Waits waits) {
        return waits.hasLasted("failure of " + host, START)
                ? grant(
                        upgrade,
                        host,
                        Stream.concat(inventory.runningOn(host).stream(), failedOsds(host).stream())
                                .toList(),
                        waits)
                : new Step(upgrade, "the OSDs of " + host + " are down", false);
    }

    private Step grant(Upgrade upgrade, String host, List<String> daemons, Waits waits) {
        // A single machine can never do without itself.
        boolean isAlone = inventory.servers().size() == 1
                && inventory.state().monitorHosts().size() == 1
                && inventory.state().monitors().size()
                        == inventory.monitorsOf(host).size();
        // Failed OSDs cannot stop any more, and their PGs may never report.
        List<String> stopping = new ArrayList<>(inventory.daemonsOf(host));
        stopping.removeAll(failedOsds(host));
        Optional<StopGate.Refusal> refusal =
                upgrade.interruptsClients() || isAlone ? Optional.empty() : new StopGate(inventory).ofRestart(stopping);
        if (refusal.isPresent()) {
            return new Step(
                    upgrade,
                    host + " cannot restart: " + refusal.get().reason()
                            + (refusal.get().isBrief()
                                    ? ""
                                    : ". If clients may wait meanwhile, run 'spirula upgrade --interrupt-clients'"),
                    refusal.get().isBrief()
                            ? waits.hasLasted("reports for " + host, Duration.ofSeconds(upgrade.patienceSeconds()))
                            : waits.hasLasted("consent for " + host, Duration.ofSeconds(20)));
        }
        String release = inventory.report(host).orElseThrow().release().installed();
        return new Step(upgrade.with(new Upgrade.Turn(host, release, daemons)), host + " restarts", false);
    }

    private Step follow(Upgrade upgrade, Upgrade.Turn turn, Waits waits) {
        String host = turn.host();
        HostReport report = inventory.report(host).orElse(null);
        // A further package may repair what the last one has broken, so the cluster's health does not count here.
        if (report != null
                && isPending(report)
                && !report.release().installed().equals(turn.release())
                && !upgrade.isPaused()) {
            return grant(upgrade, host, turn.daemons(), waits);
        }
        List<String> missing = inventory.missing(host, turn.daemons());
        Optional<String> problem = report == null || isPending(report)
                ? Optional.of("the server of " + host + " has not started again")
                : !missing.isEmpty()
                        ? Optional.of(String.join(", ", missing) + " of " + host + " have not returned")
                        : unhealthy().map(states -> "after the restart of " + host + ", " + states);
        if (problem.isEmpty()) {
            return new Step(upgrade.with(null), "", false);
        }
        if (upgrade.isPaused()) {
            return new Step(upgrade, problem.get(), true);
        }
        if (report != null && !isPending(report) && missing.isEmpty() && broken().isPresent()) {
            return repair(upgrade, broken().get(), waits);
        }
        boolean hasFailed = waits.hasLasted(turn.toString(), Duration.ofSeconds(upgrade.patienceSeconds()));
        return new Step(hasFailed ? upgrade.paused(problem.get()) : upgrade, problem.get(), false);
    }
}
