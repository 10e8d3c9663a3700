package io.spirula.rgw.notification;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;

/** An event that has not been delivered yet, as it is stored with the change that it reports. */
record StoredEvent(String topic, Instant time, Bytes document) {
    static final Codec<StoredEvent> CODEC = Codec.of(StoredEvent::encode, StoredEvent::decode);

    /** The beginning of the names of these records. */
    static final String PREFIX = "event/";

    private void encode(Encoder out) {
        out.struct(1, 1, o -> o.string(topic).time(time).bytes(document));
    }

    private static StoredEvent decode(Decoder in) {
        return in.struct(1, (i, version) -> new StoredEvent(i.string(), i.time(), i.bytes()));
    }
}
