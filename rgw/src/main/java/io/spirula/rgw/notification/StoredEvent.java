package io.spirula.rgw.notification;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.storage.ObjectChangeLog;
import java.time.Instant;

/**
 * An event that has not been delivered yet, as it is stored with the change that it reports.
 *
 * @param owner the user whom the topic must belong to
 */
record StoredEvent(String topic, String owner, Instant time, Bytes document) {
    static final Codec<StoredEvent> CODEC = Codec.struct(
            1,
            1,
            (event, out) ->
                    out.string(event.topic).string(event.owner).time(event.time).bytes(event.document),
            in -> new StoredEvent(in.string(), in.string(), in.time(), in.bytes()));

    /** The name prefix of stored events in a bucket's change log. */
    static final String PREFIX = ObjectChangeLog.EVENT;
}
