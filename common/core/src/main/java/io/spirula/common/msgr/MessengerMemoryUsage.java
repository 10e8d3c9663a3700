package io.spirula.common.msgr;

/** The memory that one cephx entity uses in a messenger, or all entities together. */
final class MessengerMemoryUsage {
    /** The bytes reserved for frames whose preamble has arrived and whose segments are still being received. */
    long receivingBytes;

    /** The bytes of the requests in flight, which dispatchers {@linkplain Connection#hold hold}. */
    long heldBytes;

    int heldMessages;

    /**
     * The bytes that running requests have {@linkplain RequestCostAccount#allocate allocated} in addition to their
     * messages.
     */
    long allocatedBytes;

    /** The bytes of the replies that clients have not read yet. */
    long unreadBytes;

    /** The bytes of long-lived state, such as watches, that is {@linkplain Connection#keep kept} for clients. */
    long keptBytes;

    long requestBytes() {
        return receivingBytes + heldBytes;
    }
}
