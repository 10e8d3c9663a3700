package io.spirula.rgw.daemon;

import io.spirula.rgw.crypt.EncryptionSettings;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The service that runs commands of {@code radosgw-admin} in a standalone gateway, which locks its directory. */
public interface StandaloneAdministration {
    StandaloneAdministration NONE = (directory, encryption, store) -> () -> {};

    /**
     * Starts to accept commands. Returns the task that ends this.
     *
     * @param encryption the gateway's keys, which the commands use
     * @param store returns a view of the gateway's store on a further reactor
     */
    Runnable start(Path directory, EncryptionSettings encryption, Supplier<GatewayReactor> store);
}
