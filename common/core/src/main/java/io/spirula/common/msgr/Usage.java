package io.spirula.common.msgr;

/** The memory that one key uses in a messenger, or all keys together. */
final class Usage {
    /** The frames that have been announced and are not complete yet. */
    long receivingBytes;

    /** The requests that are {@linkplain Connection#hold held}. */
    long heldBytes;

    int heldMessages;

    /** The data that running requests have {@linkplain RequestCost#allocate allocated}. */
    long allocatedBytes;

    /** The replies that clients have not read yet. */
    long unreadBytes;

    /** The state that is {@linkplain Connection#keep kept} for clients. */
    long keptBytes;

    long requestBytes() {
        return receivingBytes + heldBytes;
    }
}
