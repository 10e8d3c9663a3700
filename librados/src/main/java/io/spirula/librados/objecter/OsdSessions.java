package io.spirula.librados.objecter;

import io.spirula.common.env.Reactor;
import io.spirula.common.maps.Osd;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sessions with OSDs. A session is opened when it is needed, opened again after a pause when it broke, and removed
 * when the map has the OSD down or at another address.
 */
final class OsdSessions {
    private static final Duration REOPEN_PAUSE_MAX = Duration.ofSeconds(2);

    /** The user of the sessions. */
    interface User {
        /** Returns whether the user needs the session. */
        boolean needs(OsdSession session);

        /** Called when a session that is needed broke. It will be opened again. */
        void broke(OsdSession session);

        /** Called when a session is open again. Everything that was sent before is lost. */
        void reopened(OsdSession session);

        /** Called when the map has no such OSD at that address any more. Operations in the session need another one. */
        void gone(OsdSession session);
    }

    private final Reactor reactor;
    private final Messenger messenger;
    private final User user;
    private final Map<Integer, OsdSession> byOsd = new TreeMap<>();

    OsdSessions(Reactor reactor, Messenger messenger, User user) {
        this.reactor = reactor;
        this.messenger = messenger;
        this.user = user;
    }

    /** Returns the session with an OSD, or null if the map has no address for it. */
    @Nullable
    OsdSession with(int osd, OsdMap map) {
        OsdSession known = byOsd.get(osd);
        if (known != null) {
            return known;
        }
        Osd row = map.osd(osd);
        if (!row.isUp() || row.client().isEmpty()) {
            return null;
        }
        OsdSession session = new OsdSession(osd, row.client());
        byOsd.put(osd, session);
        open(session);
        return session;
    }

    private void open(OsdSession session) {
        Connection connection = messenger.connect(EntityType.OSD, session.addrs);
        connection.attach(session);
        session.connection = connection;
    }

    void mapIs(OsdMap map) {
        for (OsdSession session : List.copyOf(byOsd.values())) {
            Osd row = map.osd(session.osd);
            if (!row.isUp() || !row.client().equals(session.addrs)) {
                byOsd.remove(session.osd);
                user.gone(session);
                if (session.connection != null) {
                    session.connection.close();
                }
            }
        }
    }

    /** Handles a connection that has been established. Returns false if it is not an OSD session's. */
    boolean connected(Connection connection) {
        if (connection.attachment() instanceof OsdSession session) {
            session.failures = 0;
            return true;
        }
        return false;
    }

    /** Closes an OSD session's lost connection and schedules its reopening. Returns false for other connections. */
    boolean reset(Connection connection) {
        if (!(connection.attachment() instanceof OsdSession session)) {
            return false;
        }
        if (session.connection == connection) {
            session.connection = null;
            session.backoffs.clear();
            connection.close();
            if (user.needs(session)) {
                user.broke(session);
            }
            long pauseMs = session.failures++ == 0
                    ? 0
                    : Math.min(50L << Math.min(session.failures, 10), REOPEN_PAUSE_MAX.toMillis());
            reactor.schedule(Duration.ofMillis(pauseMs), () -> reopen(session));
        }
        return true;
    }

    private void reopen(OsdSession session) {
        if (byOsd.get(session.osd) != session || session.connection != null) {
            return;
        }
        if (!user.needs(session)) {
            byOsd.remove(session.osd); // opened again when it is needed
            return;
        }
        open(session);
        user.reopened(session);
    }

    void close() {
        for (OsdSession session : byOsd.values()) {
            if (session.connection != null) {
                session.connection.close();
            }
        }
        byOsd.clear();
    }
}
