package io.spirula.rgw.lifecycle;

import io.spirula.common.encoding.Bytes;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The stored progress of a bucket's lifecycle pass. The gateway that runs the pass renews it after each listing page.
 * If that gateway dies, another one resumes after the cursor.
 *
 * @param started when the last pass over the bucket began
 * @param renewed the time of this document
 * @param cursor all objects up to this key are done; empty at the start
 */
public record LifecycleProgress(Status status, Instant started, Instant renewed, Bytes cursor) {
    /** The progress of a bucket whose rules have never been applied. */
    static final LifecycleProgress NONE =
            new LifecycleProgress(Status.UNINITIAL, Instant.EPOCH, Instant.EPOCH, Bytes.EMPTY);

    /** The states, with the names that {@code radosgw-admin lc list} prints. */
    public enum Status {
        UNINITIAL,
        PROCESSING,
        FAILED,
        COMPLETE
    }

    LifecycleProgress with(Status next, Instant now, Bytes key) {
        return new LifecycleProgress(next, started, now, key);
    }

    String toDocument() {
        return status + " " + started.toEpochMilli() + " " + renewed.toEpochMilli() + " " + cursor.hex();
    }

    static LifecycleProgress of(@Nullable String document) {
        if (document == null) {
            return NONE;
        }
        String[] words = document.split(" ", -1);
        return new LifecycleProgress(
                Status.valueOf(words[0]),
                Instant.ofEpochMilli(Long.parseLong(words[1])),
                Instant.ofEpochMilli(Long.parseLong(words[2])),
                Bytes.ofHex(words[3]));
    }
}
