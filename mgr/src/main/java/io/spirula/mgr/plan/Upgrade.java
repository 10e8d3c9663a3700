package io.spirula.mgr.plan;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The record of the rolling restart into the packages that the hosts have installed.
 *
 * @param turn null while no host may restart
 * @param failure why the manager has paused the upgrade, or an empty string
 * @param interruptsClients whether a host restarts even if clients have to wait for it
 * @param patienceSeconds the time after which a host that is not back and healthy fails the upgrade
 */
public record Upgrade(
        @Nullable Turn turn, boolean isPaused, String failure, boolean interruptsClients, long patienceSeconds) {
    public static final String RECORD = "upgrade";

    /** The state of a cluster without such a record. */
    public static final Upgrade IDLE = new Upgrade(null, false, "", false, 30 * 60);

    /**
     * The permission for one host to restart.
     *
     * @param release the package for which it holds
     * @param daemons the daemons that ran before, which have to return
     */
    public record Turn(String host, String release, List<String> daemons) {}

    public ClusterCommand store() {
        return equals(IDLE)
                ? ClusterCommand.removeRecord(RECORD)
                : ClusterCommand.putRecord(RECORD, RecordJson.encode(this));
    }

    public Upgrade with(@Nullable Turn next) {
        return new Upgrade(next, isPaused, failure, interruptsClients, patienceSeconds);
    }

    public Upgrade paused(String why) {
        return new Upgrade(turn, true, why, interruptsClients, patienceSeconds);
    }
}
