package io.spirula.mon.daemon;

import static io.spirula.common.config.MgrConf.MGR_NAME;

import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.auth.caps.MonCaps;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.metrics.PerfCounterSample;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.mgrlink.MgrToMonInterface;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.mgrlink.MonitorStateChange;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.mgrlink.ReportedDaemonConfigs;
import io.spirula.common.monclient.ClusterLogClient;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mon.CommandRunner;
import io.spirula.mon.election.Elector;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.service.PaxosProposalQueue;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The monitor's end of the link to the manager that runs in the same process. Activates the manager while this monitor
 * is the leader. Passes cluster state and manager commands to the manager, and serves the manager's requests. Other
 * daemons and clients see the manager as a separate daemon, {@code mgr.x}. Ceph: MgrMonitor.
 */
final class EmbeddedManagerHost {
    /**
     * The time without a report after which the manager's commands fail. The limit is not on a command's duration: a
     * command may wait for OSDs or metadata servers for longer, and the manager sends reports meanwhile.
     */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

    private static final CommandHandlerResult TIMED_OUT = CommandHandlerResult.refused(
            Errno.ETIMEDOUT, "the manager does not answer; the command may still take effect");
    private static final CommandHandlerResult NOT_RUN =
            CommandHandlerResult.refused(Errno.ETIMEDOUT, "the manager does not answer; the command was not run");

    /** The most reports, log entries and reads of the manager that may wait for the monitor's reactor. */
    static final int OFFERED_MAX = 10_000;

    private final String monitor;
    private final Reactor reactor;
    private final Config config;
    private final MonmapService monmap;
    private final MgrmapService mgrmap;
    private final LogService log;
    private final ManagerReportCache reports;
    private final ReportedDaemonConfigs monitorConfigs;
    private final PaxosProposalQueue proposals;
    private final MonitorStateSnapshotter states;
    private final ManagerChangeApplier changes;
    private final CommandRunner commands;
    private final PerfRegistry counters;
    private final Supplier<Json> monStatus;
    private final OsdMapPreview preview;
    private final MonToMgrInterface manager;
    private final ManagerClientCommandHandler clients;
    private final ClusterLogClient managerLog;
    private final AtomicInteger offered = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();

    /** The commands of the current term that the manager has not answered. */
    private final Set<PendingCommand> pending = new LinkedHashSet<>();

    private EntityAddrs addrs = EntityAddrs.NONE;
    private MonitorStateSnapshot.ManagerRole role = MonitorStateSnapshot.ManagerRole.STANDBY;
    private boolean leading;
    private long term;
    private long sentVersion;
    private volatile boolean stopped;

    /**
     * Creates the link to the manager in this monitor's process.
     *
     * @param managerConfig the manager's configuration: the monitor's options under the manager's entity name
     * @param counters the monitor's performance counters
     */
    EmbeddedManagerHost(
            String monitor,
            MonDaemon.Env env,
            Config managerConfig,
            MonmapService monmap,
            MgrmapService mgrmap,
            LogService log,
            ManagerReportCache reports,
            ReportedDaemonConfigs monitorConfigs,
            PaxosProposalQueue proposals,
            MonitorStateSnapshotter states,
            ManagerChangeApplier changes,
            PerfRegistry counters,
            Supplier<Json> monStatus,
            OsdMapPreview preview) {
        this.monitor = monitor;
        reactor = env.reactor();
        config = env.config();
        this.monmap = monmap;
        this.mgrmap = mgrmap;
        this.log = log;
        this.reports = reports;
        this.monitorConfigs = monitorConfigs;
        this.proposals = proposals;
        this.states = states;
        this.changes = changes;
        commands = changes.commands();
        this.counters = counters;
        this.monStatus = monStatus;
        this.preview = preview;
        var context = new MonToMgrInterface.StartupContext(monitor, config, managerConfig, states.read(role, term));
        manager = env.manager().create(new ReactorMonitorLink(), context);
        clients = new ManagerClientCommandHandler(
                changes.auth(), commands, manager.processCommands(), context.authSettings());
        EntityId id = new EntityId(EntityType.MGR, MgrToMonInterface.MANAGER_GLOBAL_ID);
        managerLog = log.client(managerConfig.name(), () -> id, () -> addrs, reactor);
    }

    /**
     * Adds the signatures of the manager's commands to the monitor's command table, so that clients learn of them. The
     * commands themselves are executed through {@link #run}.
     */
    void describe(CommandTable table) {
        manager.commands()
                .forEach(spec -> table.add(
                        spec, call -> CommandHandlerResult.refused(Errno.EINVAL, "this is the manager's command")));
    }

    /** Starts the manager on a port of the monitor's host. */
    void start(String host) {
        sendState();
        manager.start(host);
    }

    /**
     * Called when this monitor has won an election. The manager accepts sessions, but may not change the cluster yet.
     */
    void elected() {
        leading = true;
        reports.activate();
        become(MonitorStateSnapshot.ManagerRole.PAUSED);
    }

    /**
     * Allows the manager to change the cluster. Called after this leader has recovered all commits of earlier leaders.
     */
    void activate() {
        become(MonitorStateSnapshot.ManagerRole.ACTIVE);
    }

    /** Pauses the manager after this monitor has left the quorum, because another manager may take over its work. */
    void pause() {
        if (leading) {
            leading = false;
            term++;
            pending.clear();
            become(MonitorStateSnapshot.ManagerRole.PAUSED);
        }
    }

    /** Deactivates the manager after another monitor has become the leader. */
    void deactivate() {
        pause();
        reports.deactivate();
        monitorConfigs.clear();
        become(MonitorStateSnapshot.ManagerRole.STANDBY);
    }

    private void become(MonitorStateSnapshot.ManagerRole next) {
        role = next;
        sendState();
    }

    /** Passes the monitor's state to the manager if a commit has changed it. */
    void committed() {
        if (states.version() != sentVersion) {
            sendState();
        }
    }

    void sendState() {
        sentVersion = states.version();
        manager.update(states.read(role, term));
    }

    /** Puts the manager's address into the manager map if it is not there. Must be called while Paxos is writeable. */
    void publish() {
        MgrMap map = mgrmap.latest();
        if (!addrs.equals(EntityAddrs.NONE)
                && !(map.available() && map.activeAddrs().equals(addrs))) {
            String name = config.ifSet(MGR_NAME).orElse(monmap.map().size() > 1 ? monitor : "x");
            log.info("Activating manager daemon " + name);
            mgrmap.activate(name, MgrToMonInterface.MANAGER_GLOBAL_ID, addrs, Elector.FEATURES);
            proposals.whenCommitted(() -> log.info("Manager daemon " + name + " is now available"));
        }
    }

    /** Sends the manager's entries for the cluster log after a quorum has formed. */
    void quorumFormed() {
        managerLog.sessionOpened();
    }

    void audit(LogEntry.Level level, String text) {
        managerLog.log(level, text, LogEntry.AUDIT);
    }

    /** Passes a command to the manager, unless it hangs. {@code reply} is called on the monitor's reactor. */
    void run(CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply) {
        // Commands run only after the recovery, and those that have waited for it come before the call of activate.
        become(leading ? MonitorStateSnapshot.ManagerRole.ACTIVE : role);
        if (reports.isSilentFor(SILENCE_MAX)) {
            reply.accept(NOT_RUN);
            return;
        }
        PendingCommand command = new PendingCommand(reply);
        pending.add(command);
        manager.run(call, allowed, outcome -> post(() -> command.answer(outcome)));
    }

    /** A command that the manager has received. Its sender gets at most one answer. */
    private final class PendingCommand {
        private final Consumer<CommandHandlerResult> reply;
        private final long startedInTerm = term;
        private boolean answered;

        PendingCommand(Consumer<CommandHandlerResult> reply) {
            this.reply = reply;
        }

        void answer(CommandHandlerResult outcome) {
            pending.remove(this);
            // A command that an election has interrupted runs again, and its sender must get that answer.
            if (!answered && (term == startedInTerm || outcome.result() != -Errno.EAGAIN)) {
                answered = true;
                reply.accept(outcome);
            }
        }
    }

    /** Fails the commands that wait for a manager that hangs, and logs how many of its calls were dropped. */
    void tick() {
        long lost = dropped.getAndSet(0);
        if (lost > 0) {
            log.warn("The monitor was too busy and has dropped " + lost + " of the manager's calls");
        }
        if (reports.isSilentFor(SILENCE_MAX)) {
            List.copyOf(pending).forEach(command -> command.answer(TIMED_OUT));
        }
    }

    /** Asks the manager for a report. The reply comes on the monitor's reactor. */
    void requestReport(boolean withPgDump, Consumer<ManagerReport> reply) {
        manager.requestReport(withPgDump, report -> post(() -> reply.accept(report)));
    }

    void stop() {
        stopped = true;
        reports.stop();
        manager.stop();
    }

    private void post(Runnable task) {
        if (!stopped) {
            reactor.execute(() -> {
                if (!stopped) {
                    task.run();
                }
            });
        }
    }

    /**
     * Posts a task, or drops it if too many are waiting. Changes, commands and replies are never dropped; the manager's
     * limits on requests in flight bound their number.
     */
    private void offer(Runnable task) {
        if (offered.get() >= OFFERED_MAX) {
            dropped.incrementAndGet();
            return;
        }
        offered.incrementAndGet();
        post(() -> {
            offered.decrementAndGet();
            task.run();
        });
    }

    /**
     * The link through which the manager calls the monitor. Each call is handed from the manager's thread to the
     * monitor's reactor.
     */
    private final class ReactorMonitorLink implements MgrToMonInterface {
        @Override
        public void listening(EntityAddrs bound) {
            post(() -> {
                addrs = bound;
                // The monitor may have become the leader before its manager listens.
                proposals.whenWriteable(EmbeddedManagerHost.this::publish);
            });
        }

        @Override
        public void report(ManagerReport report) {
            offer(() -> reports.received(report));
        }

        @Override
        public void submit(long decidedInTerm, List<MonitorStateChange> wanted, Consumer<CommandHandlerResult> reply) {
            post(() -> {
                if (decidedInTerm == term) {
                    changes.submit(wanted, reply);
                } else {
                    reply.accept(ManagerChangeApplier.NOT_READY);
                }
            });
        }

        @Override
        public void clientCommand(CommandSender client, Message command, Consumer<CommandHandlerResult> reply) {
            post(() -> clients.submit(client, command, reply));
        }

        @Override
        public void run(CommandInvocation call, CommandAuthorizer permit, Consumer<CommandHandlerResult> reply) {
            post(() -> commands.run(call, permit, reply));
        }

        @Override
        public void denied(CommandInvocation.Caller sender, String request) {
            offer(() -> commands.denied(sender, request));
        }

        @Override
        public void charge(EntityName key, long nanos) {
            offer(() -> commands.queue().chargeTime(key, nanos));
        }

        @Override
        public void log(LogEntry.Level level, String channel, String text) {
            offer(() -> managerLog.log(level, text, channel));
        }

        @Override
        public void readLog(String channel, LogEntry.Level lowest, int count, Consumer<List<LogEntry>> reply) {
            offer(() -> reply.accept(log.last(count, lowest.code(), channel, MonCaps.ALL)));
        }

        @Override
        public void previewOsdMap(List<String> words, Consumer<CommandHandlerResult> reply) {
            post(() -> reply.accept(preview.of(words)));
        }

        @Override
        public void readMonStatus(Consumer<Json> reply) {
            offer(() -> reply.accept(monStatus.get()));
        }

        @Override
        public void readCounters(Consumer<List<PerfCounterSample>> reply) {
            offer(() -> reply.accept(counters.read(PerfCounters.SHOWN)));
        }
    }
}
