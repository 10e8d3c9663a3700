package io.spirula.rgw.replication.send;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The features of a target, as the requests so far have shown them. */
final class TargetAbilities {
    /**
     * Whether writes carry If-Match, If-None-Match and checksums, which not all servers understand. MinIO honors
     * If-Match for a PUT, but ignores it for a DELETE.
     */
    boolean takesOptionalHeaders = true;

    /** Whether writes carry x-amz-tagging, which Cloudflare R2 and Backblaze B2 refuse. */
    boolean takesTagHeader = true;

    /** Whether the parts of an upload may differ in size, which Cloudflare R2 refuses. */
    boolean takesUnequalParts = true;

    /** Whether the log has said that the target has no tags. */
    boolean isKnownToLackTags;

    /** The headers of server-side encryption that the target has confirmed. */
    final Set<Map<String, String>> encryptions = new HashSet<>();
}
