package io.spirula.common.message;

import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The properties of a message type: Ceph's number and class name, the version of the encoding, the oldest version that
 * a reader must support, and the encoder and decoder.
 *
 * @param code the type in the header, CEPH_MSG_* or MSG_*
 * @param cephName the name of Ceph's class, such as {@code MOSDOp}
 */
public record MessageType<M extends Message>(
        int code,
        String cephName,
        int version,
        int compatVersion,
        BiConsumer<M, Payload.PayloadEncoder> encoder,
        Function<Payload.PayloadDecoder, M> decoder) {
    /** The constant {@code TYPE} of each class of messages, which is looked up once. */
    static final ClassValue<MessageType<?>> DECLARED = new ClassValue<>() {
        @Override
        protected MessageType<?> computeValue(Class<?> message) {
            try {
                return (MessageType<?>) message.getField("TYPE").get(null);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(message + " declares no public TYPE", e);
            }
        }
    };

    /** Encodes a message whose {@link Message#type} is this one. */
    @SuppressWarnings("unchecked") // The encoder throws ClassCastException for a message of another type.
    public Payload encode(Message message) {
        Payload.PayloadEncoder out = new Payload.PayloadEncoder(version, compatVersion);
        encoder.accept((M) message, out);
        return out.toPayload(code, message);
    }

    @Override
    public String toString() {
        return cephName;
    }
}
