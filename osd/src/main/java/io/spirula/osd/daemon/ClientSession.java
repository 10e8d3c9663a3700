package io.spirula.osd.daemon;

import io.spirula.common.auth.AuthCaps;
import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.msgr.Connection;
import org.jspecify.annotations.Nullable;

/** This OSD's state for one client's connection. Ceph: Session. */
final class ClientSession {
    private final Connection connection;
    private OsdCaps caps = OsdCaps.of("", null);

    /** The identity from which {@link #caps} come. Another OSD's session gets one only when that OSD reconnects. */
    private @Nullable AuthenticatedPeer peer;

    /** The newest map that the client is known to have. */
    int knownEpoch;

    private ClientSession(Connection connection) {
        this.connection = connection;
    }

    static ClientSession of(Connection connection) {
        if (connection.attachment() instanceof ClientSession known) {
            return known;
        }
        ClientSession session = new ClientSession(connection);
        connection.attach(session);
        return session;
    }

    OsdCaps caps() {
        AuthenticatedPeer now = connection.authenticated();
        if (now != null && !now.equals(peer)) {
            caps = OsdCaps.of(
                    AuthCaps.decode(now.caps()), connection.socketAddr().ip());
            peer = now;
        }
        return caps;
    }
}
