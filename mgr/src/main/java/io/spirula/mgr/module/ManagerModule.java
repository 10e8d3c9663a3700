package io.spirula.mgr.module;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import java.util.function.Consumer;

/**
 * A module of the manager, such as the balancer. All methods run on the manager's reactor. The changes that a method
 * queues for the monitor are committed when it returns. If a method throws, {@link ModuleRegistry} stops the module.
 * Ceph: MgrModule.
 */
public interface ManagerModule {
    /** Registers the module's commands. Called once, before {@link #start}. */
    default void register(ManagerCommandDispatcher commands) {}

    /**
     * Starts the work that also runs in a standby manager. Called when the manager starts, and when the module is
     * restarted.
     */
    default void start() {}

    /** Does the module's regular work. Called every few seconds while the manager is active. */
    default void tick() {}

    /** Called for each new OSD map, in both active and standby managers. */
    default void follow(OsdMap map) {}

    /** Passes the health checks that the module currently raises to {@code checks}. */
    default void check(Consumer<HealthCheck> checks) {}

    /**
     * Stops the work that another manager may now take over. Called when the monitor in this manager's process has left
     * the quorum.
     */
    default void pause() {}

    /** Drops the state that only the active manager has. Called after {@link #pause}. */
    default void deactivate() {}

    /** Stops the work that {@link #start} has started. Called after {@link #deactivate}. */
    default void stop() {}
}
