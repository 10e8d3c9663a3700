package io.spirula.common.msgr;

import io.spirula.common.auth.AuthClient;
import io.spirula.common.auth.AuthServer;
import io.spirula.common.types.EntityId;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Creates the messengers of a daemon or a client on its reactor, for a real or a simulated network. */
public interface MessengerFactory {
    /**
     * Creates a messenger for the entity {@code self}.
     *
     * @param server authenticates incoming connections; null for a messenger that is never bound
     */
    Messenger make(EntityId self, MessengerOptions options, AuthClient client, @Nullable AuthServer server);

    /** Returns a factory that changes the options of each messenger. */
    default MessengerFactory adjusted(UnaryOperator<MessengerOptions> change) {
        return (self, options, client, server) -> make(self, change.apply(options), client, server);
    }
}
