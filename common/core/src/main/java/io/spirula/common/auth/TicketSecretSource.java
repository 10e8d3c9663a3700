package io.spirula.common.auth;

import io.spirula.common.types.EntityType;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The secrets and the clock by which a service checks tickets. Ceph: KeyStore. */
public interface TicketSecretSource {
    /**
     * Returns a secret of a service by its id. Returns null if this process does not have it, for example because it
     * has expired.
     */
    @Nullable
    CryptoKey serviceSecret(EntityType service, long secretId);

    /** Returns the current time, which determines whether a ticket has expired. */
    Instant now();
}
