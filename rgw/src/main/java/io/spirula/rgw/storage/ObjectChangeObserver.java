package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.RowCompareAndSet;

/** Observes changes of objects, and can add {@link ObjectChangeLog} records to the same commit. */
public interface ObjectChangeObserver {
    /** The task of an observer that has nothing to do for a change. */
    Runnable NOTHING = () -> {};

    /** An observer that ignores all changes. */
    ObjectChangeObserver NONE = (bucket, cause, kind, key, version, change) -> NOTHING;

    /** The kinds of changes of a version. */
    enum ObjectChangeKind {
        CREATED,
        UPDATED,
        REMOVED,
        /** The version is a new delete marker. */
        MARKED
    }

    /**
     * Is called before a change of an object is committed, and again for each retry after a conflict. Any reactor of
     * the gateway may call this.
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
