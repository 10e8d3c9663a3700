package io.spirula.mgr.daemon;

import io.spirula.mgr.client.ClientRuntime;
import io.spirula.mgr.rbd.RbdBackend;
import io.spirula.mgr.rbd.client.LibradosRbdBackend;
import io.spirula.mgr.volumes.SubvolumeBackend;
import io.spirula.mgr.volumes.client.CephFsSubvolumeBackend;
import io.spirula.mgr.webhook.WebhookClient;
import io.spirula.mgr.webhook.client.HttpWebhookClient;
import org.jspecify.annotations.Nullable;

/**
 * The factories for the cluster clients with which manager modules access rbd images and CephFS subvolumes. If a
 * factory is null, its module refuses the commands that need the client.
 */
public record ModuleClientFactories(
        RbdBackend.@Nullable RbdBackendFactory images,
        SubvolumeBackend.@Nullable SubvolumeBackendFactory subvolumes,
        WebhookClient webhook) {
    /** The production clients, which connect to the cluster over the network and run their own threads. */
    public static final ModuleClientFactories REAL = on(ClientRuntime.real());

    /** No clients, for a manager that must not start a thread. */
    public static final ModuleClientFactories NONE = new ModuleClientFactories(null, null);

    /** Creates the factories with the real client for webhooks, which starts no thread until a webhook is set. */
    public ModuleClientFactories(
            RbdBackend.@Nullable RbdBackendFactory images,
            SubvolumeBackend.@Nullable SubvolumeBackendFactory subvolumes) {
        this(images, subvolumes, new HttpWebhookClient());
    }

    /** Returns the factories of clients that take their threads and their network from a runtime. */
    public static ModuleClientFactories on(ClientRuntime runtime) {
        return new ModuleClientFactories(
                (config, clock, tenants) -> new LibradosRbdBackend(config, clock, runtime, tenants),
                (config, clock) -> new CephFsSubvolumeBackend(config, clock, runtime));
    }
}
