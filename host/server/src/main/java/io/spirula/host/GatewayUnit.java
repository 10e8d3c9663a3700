package io.spirula.host;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.config.ConfigException;
import io.spirula.common.types.EntityName;
import io.spirula.host.daemon.RestartableDaemon;
import io.spirula.mgr.plan.Assignment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The unit of an S3 gateway that has its own process, user and key, so that a flaw in it exposes no other key. */
final class GatewayUnit implements RestartableDaemon {
    private final EntityName name;
    private final Helper helper;

    /** The last request that has succeeded. */
    private List<String> applied = List.of();

    private volatile String problem = "";
    private volatile boolean isWanted;
    private volatile boolean isRestartDue;

    GatewayUnit(String host, Helper helper) {
        name = EntityName.client("rgw." + host);
        this.helper = helper;
    }

    /** Returns whether the host has the gateway's key, as one with separate daemons has that serves S3. */
    boolean hasKey() {
        return Files.exists(Path.of("/etc/ceph/ceph." + name + ".keyring"));
    }

    /** Starts, stops or removes the unit. It restarts if its key, its endpoints or the package have changed. */
    void follow(Assignment assignment, boolean isKept, ClusterAdmin admin) {
        isWanted = isKept && assignment.offersServices() && assignment.mayRun(name());
        List<String> wanted = List.of(
                isWanted ? "start" : isKept ? "stop" : "remove",
                assignment.record().frontends());
        boolean restarts = isRestartDue;
        try {
            if (restarts || !wanted.equals(applied)) {
                problem = problem.isEmpty() ? "it is starting" : problem;
                String key = isWanted ? admin.key(name, EntityAuth.RGW_CAPS) : "";
                helper.ask(
                        "gateway", restarts && isWanted ? "restart" : wanted.getFirst(), name(), key, wanted.getLast());
                applied = wanted;
            }
            problem = "";
        } catch (ConfigException e) {
            problem = String.valueOf(e.getMessage());
        } finally {
            isRestartDue &= !restarts;
        }
    }

    Stream<RestartableDaemon> ifWanted() {
        return isWanted ? Stream.of(this) : Stream.empty();
    }

    @Override
    public String name() {
        return name.id();
    }

    @Override
    public String problem() {
        return problem;
    }

    @Override
    public void restart() {
        isRestartDue = true;
    }

    @Override
    public boolean isRestarting() {
        return isRestartDue;
    }
}
