package io.spirula.librados.objecter;

import io.spirula.common.env.RetryBackoff;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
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
    private static final RetryBackoff REOPEN = RetryBackoff.doubling(Duration.ofMillis(200), Duration.ofSeconds(2));

    private final Messenger messenger;
    private final Objecter objecter;
    private final Map<Integer, OsdSession> byOsd = new TreeMap<>();

    OsdSessions(Messenger messenger, Objecter objecter) {
        this.messenger = messenger;
        this.objecter = objecter;
    }

    /** Returns the session with an OSD, or null if the map has no address for it. */
    @Nullable
    OsdSession with(int osd, OsdMap map) {
        OsdSession known = byOsd.get(osd);
        if (known != null) {
            return known;
        }
        OsdMapEntry row = map.osd(osd);
        if (!row.isUp() || row.client().isEmpty()) {
            return null;
        }
        OsdSession session =
                new OsdSession(osd, row.client(), objecter.reactor.clock().nanoTime());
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
            OsdMapEntry row = map.osd(session.osd);
            if (!row.isUp() || !row.client().equals(session.addrs)) {
                byOsd.remove(session.osd);
                objecter.gone(session);
                if (session.connection != null) {
                    session.connection.close();
                }
            }
        }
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
            if (objecter.needs(session)) {
                // An OSD that died is soon marked down, so a newer map is requested. Meanwhile the OSD may come back.
                objecter.requestNewerMap();
            }
            int earlier = session.failures++;
            Duration pause = earlier == 0 ? Duration.ZERO : REOPEN.jittered(earlier - 1, objecter.random);
            objecter.reactor.schedule(pause, () -> reopen(session));
        }
        return true;
    }

    private void reopen(OsdSession session) {
        if (byOsd.get(session.osd) != session || session.connection != null) {
            return;
        }
        if (!objecter.needs(session)) {
            byOsd.remove(session.osd); // opened again when it is needed
            return;
        }
        open(session);
        objecter.reopened(session);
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
