package io.spirula.rgw.gateway;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.RowCompareAndSet;

/** Observes changes of objects, and can add {@link ObjectChangeLog} records to the same commit. */
public interface ObjectChangeObserver {
    /** An observer that ignores all changes. */
    ObjectChangeObserver NONE = (bucket, cause, kind, key, version, change) -> () -> {};

    /** The kinds of changes of a version. */
    enum ObjectChangeKind {
        CREATED,
        UPDATED,
        REMOVED,
        /** The version is a new delete marker. */
        MARKED
    }

    /**
     * Is called before a change of an object is committed, and again for each retry after a conflict.
     *
     * @param change the change, to which records of a {@link ObjectChangeLog} may be added
     * @return a task that runs when the change is durable
     */
    Runnable observe(
            Bucket bucket,
            NotificationEventCause cause,
            ObjectChangeKind kind,
            Bytes key,
            ObjectVersion version,
            RowCompareAndSet change);
}
