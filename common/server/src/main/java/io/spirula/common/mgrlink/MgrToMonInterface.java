package io.spirula.common.mgrlink;

import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.metrics.PerfCounterSample;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import java.util.List;
import java.util.function.Consumer;

/**
 * The interface through which a manager calls the monitor in whose process it runs. The manager calls these methods on
 * its own reactor. They do not block, and take effect on the monitor's reactor in call order.
 *
 * <p>Callbacks run on the monitor's reactor. Before the reply to a request, the manager receives a
 * {@link MonitorStateSnapshot} that contains the request's changes. Requests that are in flight when the monitor stops
 * being the leader may never be answered. A monitor that lags far behind drops reports, log entries, charges and reads.
 */
public interface MgrToMonInterface {
    /** The fixed global id that every manager uses. The monitors assign only higher ids to clients. */
    long MANAGER_GLOBAL_ID = 4_099;

    /** The authenticated sender of a command to the manager's address. */
    record CommandSender(AuthenticatedPeer peer, EntityId id, EntityAddrs addrs, EntityAddr socketAddr) {}

    /**
     * Reports the manager's addresses, which the manager map publishes while this manager is active. Ceph: MMgrBeacon.
     */
    void listening(EntityAddrs addrs);

    /** Sends the monitor an unsolicited report of PG statistics and health checks. */
    void report(ManagerReport report);

    /**
     * Applies changes to the monitors' state with the manager's own permissions, in one commit. A refused change does
     * not prevent the others.
     *
     * @param term the {@link MonitorStateSnapshot#term} of the state on which the manager has decided. After an
     *     election, all changes of an earlier term are refused with EAGAIN.
     * @param reply receives the first refusal, or else the outcome of the last change
     */
    void submit(long term, List<MonitorStateChange> changes, Consumer<CommandHandlerResult> reply);

    /**
     * Authorizes, audits and runs a command that a client has sent to the manager's address.
     *
     * @param command an {@code MgrCommand} or a {@code Command}
     */
    void clientCommand(CommandSender client, Message command, Consumer<CommandHandlerResult> reply);

    /**
     * Runs a monitor command or a manager command for a user of the HTTP management API. {@code permit} authorizes the
     * command, and the monitor records it in the audit log.
     */
    void run(CommandInvocation call, CommandAuthorizer permit, Consumer<CommandHandlerResult> reply);

    /** Records a denied request that is not a command in the audit log. */
    void denied(CommandInvocation.Caller sender, String request);

    /**
     * Charges the time that the manager has spent on a client's requests to that client's rate limit at the monitor.
     */
    void charge(EntityName key, long nanos);

    /** Writes an entry to a channel of the cluster log, under the manager's name. */
    void log(LogEntry.Level level, String channel, String text);

    /** Reads the newest entries of a channel of the cluster log, the oldest first. */
    void readLog(String channel, LogEntry.Level lowest, int count, Consumer<List<LogEntry>> reply);

    /** Computes the OSD map that a command would make, and changes nothing. The output is the encoded map. */
    void previewOsdMap(List<String> words, Consumer<CommandHandlerResult> reply);

    /** Reads the answer to {@code mon_status}. */
    void readMonStatus(Consumer<Json> reply);

    /** Reads the monitor's performance counters that are exported as Prometheus metrics. */
    void readCounters(Consumer<List<PerfCounterSample>> reply);
}
