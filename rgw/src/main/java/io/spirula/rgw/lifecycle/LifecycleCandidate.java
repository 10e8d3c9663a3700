package io.spirula.rgw.lifecycle;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.storage.ObjectVersion;
import java.time.Instant;

/**
 * An object version to match against lifecycle rules, with its position among the versions of its key.
 *
 * @param latest whether this is the current version
 * @param only whether the key has no other version
 * @param since the time from which days count: when a current version was stored, or an older one was replaced
 * @param newer the number of newer versions without the current one
 */
record LifecycleCandidate(Bytes key, ObjectVersion version, boolean latest, boolean only, Instant since, int newer) {}
