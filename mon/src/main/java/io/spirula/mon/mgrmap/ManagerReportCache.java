package io.spirula.mon.mgrmap;

import io.spirula.common.clusterstats.PgMapDigest;
import io.spirula.common.command.Json;
import io.spirula.common.env.Reactor;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The latest report of the manager in this monitor's process: statistics, health checks, services and progress. It is
 * empty unless that manager is the active one. Ceph: MgrStatMonitor.
 */
public final class ManagerReportCache {
    /**
     * The time for which a command waits for a fresh report from the manager. After that it uses the cached report, so
     * that a busy manager cannot block the monitor.
     */
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

    /** The time without a reply after which the manager counts as down. Ceph: mon_mgr_beacon_grace. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    /** Asks the manager for a report. */
    @FunctionalInterface
    public interface ReportRequester {
        /**
         * Asks the manager for a report.
         *
         * @param reply receives the report; must be called on the monitor's reactor
         * @param withPgDump whether the report must include the PG dump for {@code ceph report}
         */
        void request(boolean withPgDump, Consumer<ManagerReport> reply);
    }

    private final Reactor reactor;
    private final ReportRequester source;
    private final Consumer<PgId> created;
    private final SingleTaskTimer deadline;
    private ManagerReport latest = ManagerReport.EMPTY;
    private Json pgDump = Json.object();
    private boolean active;

    /** The tasks that will run when the manager answers the report request that is in flight. */
    private List<LongConsumer> waiting = new ArrayList<>();

    /** The tasks that arrived after the in-flight report request was sent, and therefore need another request. */
    private List<LongConsumer> next = new ArrayList<>();

    private boolean nextWithPgDump;
    private boolean inFlight;
    private boolean late;
    private long requestedNanos;

    /**
     * Creates an empty cache for the manager's reports.
     *
     * @param created is called for each PG that an OSD has reported as active, which means that its creation is
     *     complete
     */
    public ManagerReportCache(Reactor reactor, ReportRequester source, Consumer<PgId> created) {
        this.reactor = reactor;
        this.source = source;
        this.created = created;
        deadline = new SingleTaskTimer(reactor);
    }

    public ManagerReport latest() {
        return latest;
    }

    public PgMapDigest digest() {
        return latest.digest();
    }

    /** Returns the PG dump for {@code ceph report}, from the last manager report that included one. */
    public Json pgDump() {
        return pgDump;
    }

    /** Returns whether the manager has missed the deadline for a report, so that the cached one may be outdated. */
    public boolean isLate() {
        return late;
    }

    /** Returns whether the manager has not answered for so long that its report no longer describes the cluster. */
    public boolean isOverdue() {
        return isSilentFor(GRACE);
    }

    /** Returns whether the active manager has left a request for a report unanswered for longer than {@code time}. */
    public boolean isSilentFor(Duration time) {
        return active && late && reactor.clock().nanoTime() - requestedNanos > time.toNanos();
    }

    /** Starts to accept the manager's reports, because this monitor has become the leader. */
    public void activate() {
        active = true;
    }

    /** Discards the cached manager report, because another monitor has become the leader. */
    public void deactivate() {
        active = false;
        latest = ManagerReport.EMPTY;
        pgDump = Json.object();
    }

    public void received(ManagerReport report) {
        if (active) {
            latest = report;
            pgDump = Objects.requireNonNullElse(report.pgDump(), pgDump);
            report.activePgs().forEach(created);
        }
    }

    /**
     * Requests a fresh report from the manager, and runs a task when it arrives or after two seconds.
     *
     * @param task the task to run. Its argument is the manager's time for the report in nanoseconds, divided among all
     *     waiting tasks
     */
    public void refresh(boolean withPgDump, LongConsumer task) {
        if (!active || late) {
            task.accept(0);
            return;
        }
        next.add(task);
        nextWithPgDump |= withPgDump;
        if (!inFlight) {
            request();
        }
    }

    private void request() {
        boolean withPgDump = nextWithPgDump;
        waiting = next;
        next = new ArrayList<>();
        nextWithPgDump = false;
        inFlight = true;
        requestedNanos = reactor.clock().nanoTime();
        deadline.set(REPORT_TIMEOUT, this::timedOut);
        source.request(withPgDump, this::answered);
    }

    private void timedOut() {
        late = true;
        waiting.addAll(next);
        next = new ArrayList<>();
        takeWaiting().forEach(task -> task.accept(0));
    }

    private void answered(ManagerReport report) {
        deadline.cancel();
        inFlight = false;
        late = false;
        received(report);
        List<LongConsumer> tasks = takeWaiting();
        if (!next.isEmpty()) {
            request();
        }
        tasks.forEach(task -> task.accept(report.nanos() / tasks.size()));
    }

    private List<LongConsumer> takeWaiting() {
        List<LongConsumer> tasks = waiting;
        waiting = new ArrayList<>();
        return tasks;
    }

    public void stop() {
        deadline.cancel();
    }
}
