package io.spirula.rgw.gateway;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.RowChange;

/** Learns of changes of objects, and can store records about them together with the change. */
public interface ChangeObserver {
    /** An observer that ignores all changes. */
    ChangeObserver NONE = (bucket, cause, kind, key, version, change) -> () -> {};

    /** The kinds of changes of a version. */
    enum Kind {
        CREATED,
        UPDATED,
        REMOVED,
        /** The version is a new delete marker. */
        MARKED
    }

    /**
     * Called before a change is committed, and again if another one came first.
     *
     * @param change the change, to which records of a {@link ChangeLog} may be added
     * @return a task that runs when the change is durable
     */
    Runnable observe(Bucket bucket, EventCause cause, Kind kind, Bytes key, ObjectVersion version, RowChange change);
}
