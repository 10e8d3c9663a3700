package io.spirula.rgw.sync.replica;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.Bucket;
import java.util.List;

/** Selects the zones to which object changes are replicated, and is notified of new sync log entries. */
public interface ReplicationTargets {
    /**
     * Returns the ids of the zones to which a change of an object must be replicated.
     *
     * @param origin the id of the zone that the change came from; empty if it was made here
     */
    List<String> zones(Bucket bucket, Bytes key, String origin);

    /** Is called when a new sync log entry is durable, so that its change can be sent. */
    void marked(Bucket bucket, SyncLogEntry mark);
}
