package io.spirula.osd.op;

import io.spirula.common.types.EntityId;
import io.spirula.common.types.ObjectId;

/** The view of a PG's watches that the WATCH and NOTIFY ops need. */
public interface WatchRegistry {
    /** Returns a new, unique number for a notification. */
    long nextNotifyId();

    /** Returns whether a watch's client is connected to this OSD. */
    boolean isConnected(ObjectId object, long cookie, EntityId client);

    /** Returns the timeout in seconds of a watch whose client gives none: osd_client_watch_timeout. */
    int watchSeconds();

    /** Returns the timeout in seconds of a notification whose client gives none: osd_default_notify_timeout. */
    int notifySeconds();
}
