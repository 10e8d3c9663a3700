package io.spirula.rgw.console;

import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.env.Clock;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.stream.BackgroundTasks;
import java.math.BigInteger;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * The self-signed certificate of the gateways' consoles. It is stored, so that a browser that has accepted it once asks
 * no more.
 */
public record ConsoleCertificate(NamedDocumentStore settings, Clock clock, BackgroundTasks background) {
    private static final String KIND = "console";
    private static final String NAME = "certificate";

    /** Returns the stored certificate, or else a new one. The console also starts while the store refuses writes. */
    public CompletableFuture<ServerCertificate> find(String host, RandomGenerator random) {
        return settings.find(KIND, NAME).thenApply(stored -> {
            if (stored != null) {
                return new ServerCertificate(stored, stored);
            }
            ServerCertificate created = ServerCertificate.selfSigned(
                    "spirula-console",
                    List.of(host, "localhost", "127.0.0.1"),
                    clock.now(),
                    BigInteger.valueOf(random.nextLong(1, Long.MAX_VALUE)));
            String pem = created.chain() + created.key();
            background.start("store the console's certificate", () -> settings.replace(KIND, NAME, null, pem));
            return created;
        });
    }
}
