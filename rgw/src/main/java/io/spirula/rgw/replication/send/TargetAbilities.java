package io.spirula.rgw.replication.send;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The features of a target, as the requests so far have shown them. */
final class TargetAbilities {
    /** Whether writes carry If-Match, If-None-Match and checksums, which not all servers understand. */
    boolean takesOptionalHeaders = true;

    /** The headers of server-side encryption that the target has confirmed. */
    final Set<Map<String, String>> encryptions = new HashSet<>();
}
