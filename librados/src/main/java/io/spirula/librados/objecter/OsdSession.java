package io.spirula.librados.objecter;

import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityAddrs;
import org.jspecify.annotations.Nullable;

/** The session with one OSD at one address. Ceph: OSDSession. */
final class OsdSession {
    final int osd;
    final EntityAddrs addrs;
    final OsdBackoffRanges backoffs = new OsdBackoffRanges();
    /** The connection to the OSD; null between a reset and the next reconnect. */
    @Nullable
    Connection connection;

    /** The number of resets since the session was last open. */
    int failures;

    OsdSession(int osd, EntityAddrs addrs) {
        this.osd = osd;
        this.addrs = addrs;
    }
}
