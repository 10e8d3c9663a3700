package io.spirula.rgw.zone;

import java.util.List;
import java.util.SortedMap;

/**
 * The state of a zone's replication. The gateway that runs the background tasks rewrites it every few seconds, which
 * also tells the other gateways that it is alive. Times are milliseconds since 1970.
 *
 * @param worker identifies that gateway, and differs with each write
 * @param metadataMs the time at which this zone last had all of the master zone's metadata; 0 if it is not known
 * @param problems one line for each task that has failed, by the name of the task
 */
public record SyncStatus(
        String worker,
        long writtenMs,
        long metadataMs,
        SortedMap<String, String> problems,
        List<PeerZoneSyncStatus> peers) {
    /** The name of the task that copies the master zone's metadata. */
    public static final String METADATA = "copy the master zone's metadata";

    /**
     * The status of the replication to one peer zone.
     *
     * @param problem the reason why calls of that zone fail; empty if they succeed
     * @param periodProblem the reason why both cannot agree on a period; empty if they do
     * @param delay the reason why changes wait although calls succeed; empty if none is known
     * @param clockAheadMs the time by which its clock is ahead of this zone's
     * @param repaired the number of versions that periodic comparisons, not counting the full sync, have found missing
     *     there since the gateway started
     */
    public record PeerZoneSyncStatus(
            String zone,
            String problem,
            String periodProblem,
            String delay,
            long clockAheadMs,
            long repaired,
            SyncBacklog backlog) {}
}
