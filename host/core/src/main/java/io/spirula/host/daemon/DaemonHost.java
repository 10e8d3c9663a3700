package io.spirula.host.daemon;

import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.librados.RadosException;
import io.spirula.mds.daemon.MdsException;
import io.spirula.mon.store.StoreFailure;
import io.spirula.osd.daemon.OsdMain;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Starts the ordinary daemons within this process, for {@code spirula server} and for the clusters of tests.
 *
 * @param name the host's name in the CRUSH map and in the daemons' metadata
 * @param heapBytes the part of the heap for each daemon of a type; a gateway is a client
 * @param deployment the entries of the daemons' metadata that say how the process was started
 */
public record DaemonHost(String name, ToLongFunction<EntityType> heapBytes, Map<String, String> deployment) {
    /** Creates a host that adds nothing to its daemons' metadata. */
    public DaemonHost(String name, ToLongFunction<EntityType> heapBytes) {
        this(name, heapBytes, Map.of());
    }

    /** Starts a monitor, an OSD or a metadata server in the background, and keeps it running. */
    public Supervisor start(EntityName daemon, HostedDaemon.Main main) {
        return Supervisor.start(daemon.toString(), () -> owner(daemon.type()), main);
    }

    /** Starts a daemon that is a client of the cluster, with the exceptions that are no crashes of it. */
    public Supervisor startClient(
            EntityName daemon, Set<Class<? extends RuntimeException>> userErrors, HostedDaemon.Main main) {
        return Supervisor.start(
                daemon.id(),
                () -> new HostedDaemon(name, deployment, userErrors, heapBytes.applyAsLong(daemon.type())),
                main);
    }

    /** Creates the store in an OSD's {@code osd_data}. */
    public void createOsd(Config config) throws InterruptedException {
        OsdMain.mkfs(owner(EntityType.OSD), config);
    }

    private HostedDaemon owner(EntityType type) {
        Set<Class<? extends RuntimeException>> userErrors = switch (type) {
            case MON -> Set.of(StoreFailure.class);
            case OSD -> OsdMain.USER_ERRORS;
            default -> Set.of(MdsException.class, RadosException.class);
        };
        return new HostedDaemon(name, deployment, userErrors, heapBytes.applyAsLong(type));
    }
}
