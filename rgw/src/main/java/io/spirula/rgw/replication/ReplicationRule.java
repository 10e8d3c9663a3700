package io.spirula.rgw.replication;

import io.spirula.common.encoding.Bytes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An enabled rule of a {@link ReplicationConfiguration}.
 *
 * @param existing whether versions from before the configuration are replicated
 * @param deleteMarkers whether a deletion without a version id is replicated
 * @param versionDeletions whether the rule replicates permanent deletions of versions; null leaves that to the target
 * @param kmsObjects whether versions with SSE-KMS are replicated
 * @param storageClass the storage class of the copies; empty for the target's default
 * @param kmsKey the target's KMS key for the copies of encrypted versions; empty for SSE-S3
 */
public record ReplicationRule(
        int priority,
        String prefix,
        Map<String, String> tags,
        boolean existing,
        boolean deleteMarkers,
        @Nullable Boolean versionDeletions,
        boolean kmsObjects,
        String storageClass,
        String kmsKey) {
    /** Returns whether the permanent deletion of a version also deletes its copy. */
    public boolean deletesVersionsAt(ReplicationTarget target) {
        return target.deletesVersions() && (versionDeletions == null ? deleteMarkers : versionDeletions);
    }

    boolean covers(Bytes key) {
        return key.startsWith(Bytes.of(prefix));
    }
}
