package io.spirula.common.mgrlink;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.command.CommandCall;
import io.spirula.common.command.Json;
import io.spirula.common.command.Outcome;
import io.spirula.common.control.Permit;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.metrics.PerfReading;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import java.util.List;
import java.util.function.Consumer;

/**
 * The monitor as the manager in its process sees it. The manager calls these methods on its own reactor. They return at
 * once, and take effect on the monitor's reactor in the order of the calls.
 *
 * <p>Callbacks run on the monitor's reactor. The manager receives a state with a request's changes before the reply.
 * Requests that are in flight when the {@linkplain MonitorState#term term} ends may never be answered.
 */
public interface MonitorLink {
    /** The global id of every manager. Clients get only higher ones. */
    long MANAGER_GLOBAL_ID = 4_099;

    /** The authenticated sender of a command to the manager's address. */
    record Client(AuthenticatedPeer peer, EntityId id, EntityAddrs addrs, EntityAddr socketAddr) {}

    /** Tells the address that the manager map names while this manager is active. Ceph: MMgrBeacon. */
    void listening(EntityAddrs addrs);

    /** Passes a report that the monitor has not asked for. */
    void report(ManagerReport report);

    /**
     * Makes changes with the manager's own rights, and commits them together. A change that is refused does not keep
     * the others from being made.
     *
     * @param reply receives the first refusal, or else the outcome of the last change
     */
    void submit(List<MonitorChange> changes, Consumer<Outcome> reply);

    /**
     * Checks and audits a command that has arrived at the manager's address, and has it run.
     *
     * @param command an {@code MgrCommand} or a {@code Command}
     */
    void clientCommand(Client client, Message command, Consumer<Outcome> reply);

    /** Checks, audits and runs any command of the monitors or the manager, for a user of the management API. */
    void run(CommandCall call, Permit permit, Consumer<Outcome> reply);

    /** Records a denied request that is not a command in the audit log. */
    void denied(CommandCall.Caller sender, String request);

    /** Counts time that the manager has spent for a key against the key's share of the monitor. */
    void charge(EntityName key, long nanos);

    /** Writes an entry to a channel of the cluster log, under the manager's name. */
    void log(LogEntry.Level level, String channel, String text);

    /** Reads the newest entries of a channel of the cluster log, the oldest first. */
    void readLog(String channel, int count, Consumer<List<LogEntry>> reply);

    /** Reads the answer to {@code mon_status}. */
    void readMonStatus(Consumer<Json> reply);

    /** Reads the monitor's performance counters that pages with metrics show. */
    void readCounters(Consumer<List<PerfReading>> reply);
}
