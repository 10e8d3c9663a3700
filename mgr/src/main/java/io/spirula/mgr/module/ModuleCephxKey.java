package io.spirula.mgr.module;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.config.Config;
import io.spirula.common.mgrlink.MgrModuleIdentity;
import io.spirula.common.mgrlink.MonitorStateChange;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The cephx key with which a manager module connects to the cluster as a client. The monitor creates it on first use.
 */
public record ModuleCephxKey(ClusterView cluster, LocalMonitorClient monitor, MgrModuleIdentity client) {
    private @Nullable EntityAuth known() {
        return cluster.state().keys().get(client.entity());
    }

    /** Returns the module's cephx key, or null if the monitors have not committed one yet. */
    public @Nullable CryptoKey committed() {
        EntityAuth auth = known();
        return auth == null ? null : auth.key();
    }

    /**
     * Asks the monitor to create the module's cephx key if necessary. The future completes when the key is committed,
     * or fails with a CommandException.
     */
    public CompletableFuture<?> created() {
        return client.needsNewKey(known())
                ? monitor.submit(new MonitorStateChange.CreateModuleCephxKey(client))
                : CompletableFuture.allOf();
    }

    /**
     * Returns the configuration for the module's client: the manager's options with the client's name, its cephx key
     * and the current monitor addresses.
     */
    public Config config(Config manager, CryptoKey key) {
        String monitors = cluster.monMap().members().stream()
                .map(member -> member.addrs().toString())
                .collect(Collectors.joining(","));
        return manager.as(client.entity()).with(Map.of("mon_host", monitors, "key", key.toBase64()));
    }
}
