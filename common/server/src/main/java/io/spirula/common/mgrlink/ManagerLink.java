package io.spirula.common.mgrlink;

import static io.spirula.common.config.GlobalConf.MS_MON_CLUSTER_MODE;
import static io.spirula.common.config.GlobalConf.MS_MON_SERVICE_MODE;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.command.CommandCall;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Outcome;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityType;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The interface through which a monitor calls the manager that runs in its process. The monitor calls these methods on
 * its own reactor. They do not block, and take effect on the manager's reactor in call order. Callbacks run on the
 * manager's reactor.
 */
public interface ManagerLink {
    /** Creates a manager, without starting it. */
    @FunctionalInterface
    interface Factory {
        ManagerLink create(MonitorLink monitor, Context context);
    }

    /**
     * The settings of the process that a manager runs in. Only the monitor's reactor changes the configurations.
     *
     * @param monitor the monitor's name, such as {@code a}
     * @param config the configuration under the manager's name
     * @param state the monitor's state before it has started
     */
    record Context(String monitor, Config monitorConfig, Config config, MonitorState state) {
        /**
         * Returns the manager's authentication settings: the monitor's, including its sections of ceph.conf, with the
         * manager's own connection modes.
         */
        public AuthSettings authSettings() {
            Config local = monitorConfig.with(Map.of());
            local.setMonitors(Map.of(
                    MS_MON_CLUSTER_MODE.name(), config.get(MS_MON_CLUSTER_MODE),
                    MS_MON_SERVICE_MODE.name(), config.get(MS_MON_SERVICE_MODE)));
            return AuthSettings.configured(EntityType.MGR, local);
        }
    }

    /** Returns the manager's commands. The monitor describes them to clients, checks their senders and audits them. */
    List<CommandSpec> commands();

    /**
     * Returns the commands of {@code ceph tell mgr}. They run on the monitor's reactor, because some change the
     * configuration.
     */
    CommandTable processCommands();

    /** Starts listening on a port of a host, and then calls {@link MonitorLink#listening}. */
    void start(String host);

    /**
     * Passes a new snapshot of the monitor's committed state to the manager. A manager that lags far behind skips
     * snapshots.
     */
    void update(MonitorState state);

    /**
     * Runs one of the manager's commands, which its sender is permitted to use.
     *
     * @param allowed decides whether the sender may use the command with given arguments, such as a pool
     */
    void run(CommandCall call, Predicate<Map<String, String>> allowed, Consumer<Outcome> reply);

    /**
     * Asks the manager for a report with current PG statistics and health checks.
     *
     * @param withPgDump whether the report must have {@link ManagerReport#pgDump}
     */
    void requestReport(boolean withPgDump, Consumer<ManagerReport> reply);

    /** Stops the manager. Later calls have no effect. */
    void stop();
}
