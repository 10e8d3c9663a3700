package io.spirula.common.msgr;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.MessageType;
import io.spirula.common.types.EntityType;

/** Thrown for a message of a type that its sender may not send. */
public final class ForbiddenMessageException extends MalformedInput {
    private final transient MessageType<?> type;

    ForbiddenMessageException(EntityType sender, MessageType<?> type) {
        super("a peer of type " + sender + " may not send " + type);
        this.type = type;
    }

    public MessageType<?> type() {
        return type;
    }
}
