package io.spirula.mgr.plan;

import io.spirula.common.deployment.HostMaintenance;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The answer of {@code ceph orch describe}, from which commands show the hosts and the progress of jobs.
 *
 * @param removals what each OSD that is being removed waits for, by its id
 * @param resizes the OSDs that have yet to get the weight of their new disk
 * @param unhealthy why the cluster lacks some of its redundancy, or an empty string
 * @param isComplete false while a server that runs may have yet to report to this manager
 */
public record Overview(
        List<Host> hosts,
        SortedMap<Integer, String> removals,
        List<Integer> resizes,
        Upgrade upgrade,
        Progress upgradeProgress,
        String unhealthy,
        boolean isComplete) {
    /**
     * A host that runs a server.
     *
     * @param report null if the server does not run, or has release 0.2
     * @param maintenance null if it is not in maintenance
     * @param daemons all daemons that the cluster expects there
     * @param running those of them that run
     * @param clockAheadMillis the difference between its clock and the manager's
     */
    public record Host(
            String name,
            HostRecord record,
            @Nullable HostReport report,
            @Nullable HostMaintenance maintenance,
            List<String> daemons,
            List<String> running,
            long clockAheadMillis) {}

    /**
     * The state of a rolling upgrade.
     *
     * @param pending the hosts that have yet to restart
     * @param needsOperator whether it will not go on by itself
     */
    public record Progress(List<String> pending, String waitsFor, boolean needsOperator) {
        public static final Progress NONE = new Progress(List.of(), "", false);
    }

    public Optional<Host> host(String name) {
        return hosts.stream().filter(host -> host.name.equals(name)).findFirst();
    }
}
