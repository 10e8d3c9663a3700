package io.spirula.mgr.module;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.config.Config;
import io.spirula.common.mgrlink.ModuleClient;
import io.spirula.common.mgrlink.MonitorChange;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.MonitorClient;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The key of a client through which a module works. The monitor creates it when it is first needed. */
public record ModuleKey(ClusterView cluster, MonitorClient monitor, ModuleClient client) {
    private @Nullable EntityAuth known() {
        return cluster.state().keys().get(client.entity());
    }

    /** Returns the committed key, or null if there is none. */
    public @Nullable CryptoKey committed() {
        EntityAuth auth = known();
        return auth == null ? null : auth.key();
    }

    /** Returns a future that completes when the key has been committed, or fails with a Refusal. */
    public CompletableFuture<?> created() {
        return client.needsNewKey(known())
                ? monitor.submit(new MonitorChange.CreateKey(client))
                : CompletableFuture.allOf();
    }

    /** Returns the client's configuration, with a key and the current monitors. */
    public Config config(Config manager, CryptoKey key) {
        String monitors = cluster.monMap().members().stream()
                .map(member -> member.addrs().toString())
                .collect(Collectors.joining(","));
        return manager.as(client.entity()).with(Map.of("mon_host", monitors, "key", key.toBase64()));
    }
}
