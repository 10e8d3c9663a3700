package io.spirula.common.message;

/** A message that a messenger sends or receives. Immutable. */
public interface Message {
    int PRIO_DEFAULT = 127;
    int PRIO_HIGH = 196;
    int PRIO_HIGHEST = 255;

    /** A message with {@link #PRIO_HIGH}. */
    interface HighPriority extends Message {
        @Override
        default int priority() {
            return PRIO_HIGH;
        }
    }

    /** Returns the message type that this message's class declares in its public constant {@code TYPE}. */
    default MessageType<?> type() {
        return MessageType.DECLARED.get(getClass());
    }

    /** Returns the transaction id of the message, which relates a reply to its request, or 0 if there is none. */
    default long tid() {
        return 0;
    }

    default int priority() {
        return PRIO_DEFAULT;
    }
}
