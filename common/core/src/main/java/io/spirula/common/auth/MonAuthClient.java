package io.spirula.common.auth;

import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Authenticates a monitor to other monitors, by a ticket that it issues itself with the key {@code mon.}. Ceph:
 * Monitor::get_authorizer.
 *
 * @param name an entity of type {@code mon}; its id does not matter
 */
public record MonAuthClient(AuthSettings settings, EntityName name, KeyServer keyServer, RandomGenerator random)
        implements AuthClient {

    @Override
    public ClientAuthHandshake begin(EntityType peerType) {
        if (peerType != EntityType.MON) {
            throw new AuthException(Errno.EACCES, "a monitor opens connections to monitors only");
        }
        List<AuthMethod> methods = settings.methods(peerType);
        AuthMethod method = methods.isEmpty() ? AuthMethod.NONE : methods.get(0);
        List<ConnectionMode> modes = settings.modes(peerType, method);
        if (method == AuthMethod.NONE) {
            return new AuthNone(name, 0, modes);
        }
        KeyServer.IssuedTicket ticket = keyServer.issueForMonitors(name);
        if (ticket == null) {
            throw new AuthException(Errno.ENOENT, "no key for mon. to talk to other monitors with");
        }
        return new CephxAuthorizer(EntityType.MON, 0, ticket.blob(), ticket.sessionKey(), modes, random);
    }
}
