package io.spirula.common.auth;

import io.spirula.common.types.EntityType;
import java.util.random.RandomGenerator;

/**
 * Authenticates the peers of a daemon: checks their tickets with the rotating secrets of the daemon's service. Ceph:
 * MonClient::handle_auth_request.
 */
public record ServiceAuthServer(AuthSettings settings, TicketSecretSource keys, RandomGenerator random)
        implements AuthServer {
    @Override
    public ServerAuthHandshake begin(EntityType peerType) {
        return new CephxAuthorizerVerifier(settings.self(), keys, settings.unsealedTickets(), random);
    }
}
