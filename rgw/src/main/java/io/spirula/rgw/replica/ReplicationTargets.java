package io.spirula.rgw.replica;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.gateway.Bucket;
import java.util.List;

/** The other zones, as far as the changes of objects concern them. */
public interface ReplicationTargets {
    /**
     * Returns the ids of the zones that must be told of a change.
     *
     * @param origin the id of the zone that the change came from; empty if it was made here
     */
    List<String> zones(Bucket bucket, Bytes key, String origin);

    /** Handles a new mark, which is durable. */
    void marked(Bucket bucket, SyncLogMark mark);
}
