package io.spirula.common.mgrlink;

import static io.spirula.common.config.GlobalConf.MS_MON_CLUSTER_MODE;
import static io.spirula.common.config.GlobalConf.MS_MON_SERVICE_MODE;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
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
public interface MonToMgrInterface {
    /** Creates a manager, without starting it. */
    @FunctionalInterface
    interface Factory {
        MonToMgrInterface create(MgrToMonInterface monitor, StartupContext context);
    }

    /**
     * The configuration and the initial monitor state with which a manager is created inside a monitor's process. Only
     * the monitor's reactor changes the two configurations.
     *
     * @param monitor the monitor's name, such as {@code a}
     * @param config the manager's own configuration
     * @param state the monitor's state before it has started
     */
    record StartupContext(String monitor, Config monitorConfig, Config config, MonitorStateSnapshot state) {
        /**
         * Returns the manager's authentication settings. They come from the ceph.conf sections and the command line of
         * the monitor in whose process the manager runs. Only the connection modes may come from the manager's own
         * configuration.
         */
        public AuthSettings authSettings() {
            Config local = monitorConfig.with(Map.of());
            local.setMonitors(Map.of(
                    MS_MON_CLUSTER_MODE.name(), config.get(MS_MON_CLUSTER_MODE),
                    MS_MON_SERVICE_MODE.name(), config.get(MS_MON_SERVICE_MODE)));
            return AuthSettings.configured(EntityType.MGR, local);
        }
    }

    /**
     * Returns the declarations of the manager's commands. The monitor in the same process lists them for clients,
     * checks the senders' permissions and writes the audit log.
     */
    List<CommandSpec> commands();

    /**
     * Returns the commands of {@code ceph tell mgr}. Some of them change the configuration, which only the reactor of
     * the hosting monitor may do, so they all run on that reactor.
     */
    CommandTable processCommands();

    /**
     * Makes the manager listen on a port of {@code host}. The manager then reports its addresses to
     * {@link MgrToMonInterface#listening}.
     */
    void start(String host);

    /**
     * Passes a new snapshot of the monitor's committed state to the manager. A manager that lags far behind skips
     * snapshots.
     */
    void update(MonitorStateSnapshot state);

    /**
     * Runs a manager command. The caller has already checked that the sender may use the command.
     *
     * @param allowed decides whether the sender may use the command with given arguments, such as a pool
     */
    void run(CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply);

    /**
     * Asks the manager for a report with current PG statistics and health checks.
     *
     * @param withPgDump whether the report must have {@link ManagerReport#pgDump}
     */
    void requestReport(boolean withPgDump, Consumer<ManagerReport> reply);

    /** Stops the manager. Later calls have no effect. */
    void stop();
}
