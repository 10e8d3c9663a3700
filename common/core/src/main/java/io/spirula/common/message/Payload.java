package io.spirula.common.message;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.ArrayList;
import java.util.List;

/**
 * An encoded message: the header's fields that belong to the message itself, and its three segments. The session adds
 * sequence numbers and acknowledgements.
 *
 * @param dataOffset the offset of the data within its page, a hint for the receiver's alignment
 */
public record Payload(
        int type,
        int version,
        int compatVersion,
        int priority,
        long tid,
        int dataOffset,
        Bytes front,
        Bytes middle,
        Bytes data) {

    /** Returns the length of all three segments in bytes. */
    public int size() {
        return front.size() + middle.size() + data.size();
    }

    /** Writes the front segment of a message, and receives its other two segments. */
    public static final class PayloadEncoder extends Encoder {
        private Bytes middle = Bytes.EMPTY;
        private final List<Bytes> data = new ArrayList<>(1);
        private int version;
        private int compatVersion;

        PayloadEncoder(int version, int compatVersion) {
            super(256);
            this.version = version;
            this.compatVersion = compatVersion;
        }

        public void middle(Bytes bytes) {
            middle = bytes;
        }

        /** Appends bytes to the message's data segment. They are not copied if they are the only ones. */
        public void data(Bytes bytes) {
            data.add(bytes);
        }

        /**
         * Overrides the encoding version and the compat version in the message's header. A few message types need this,
         * because their version depends on their contents.
         */
        public void version(int headVersion, int compat) {
            version = headVersion;
            compatVersion = compat;
        }

        Payload toPayload(int type, Message m) {
            return new Payload(
                    type, version, compatVersion, m.priority(), m.tid(), 0, toBytes(), middle, Bytes.concat(data));
        }
    }

    /** Reads the front segment of a message, and provides its other two segments and its header. */
    public static final class PayloadDecoder extends Decoder {
        private final Payload payload;

        public PayloadDecoder(Payload payload) {
            super(payload.front);
            this.payload = payload;
        }

        public Bytes middle() {
            return payload.middle;
        }

        public Bytes data() {
            return payload.data;
        }

        /** Returns the version of the encoding that the sender used. */
        public int version() {
            return payload.version;
        }

        public long tid() {
            return payload.tid;
        }

        public int priority() {
            return payload.priority;
        }
    }
}
