package io.spirula.rgw.daemon;

import java.nio.file.Path;
import java.util.function.Supplier;

/** The service that runs commands of {@code radosgw-admin} in a standalone gateway, which locks its directory. */
public interface StandaloneAdministration {
    StandaloneAdministration NONE = (unused, ignored) -> () -> {};

    /**
     * Starts to accept commands. Returns the task that ends this.
     *
     * @param store returns a view of the gateway's store on a further reactor
     */
    Runnable start(Path directory, Supplier<GatewayReactor> store);
}
