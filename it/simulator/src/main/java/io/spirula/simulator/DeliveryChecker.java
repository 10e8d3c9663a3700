package io.spirula.simulator;

/**
 * Checks the messenger's promise for the messages that are sent on one connection: they arrive unchanged, in order and
 * at most once. No message arrives after a lost one, unless the sender has been told that the peer reset the session.
 */
final class DeliveryChecker {
    private final SimHost sender;
    private int lastSent;
    private int lastDelivered;
    /** The number of the last message that was sent before the peer reset the session. */
    private int lastBeforeReset;

    DeliveryChecker(SimHost sender) {
        this.sender = sender;
    }

    SimHost sender() {
        return sender;
    }

    /** Returns the number of the next message. */
    int send() {
        return ++lastSent;
    }

    void peerHasReset() {
        lastBeforeReset = lastSent;
    }

    /** Returns whether the last message that was sent has not arrived. */
    boolean hasUndelivered() {
        return lastDelivered < lastSent;
    }

    /**
     * Checks and records the arrival of a message.
     *
     * @throws SimulationFailure if the messenger has broken its promise
     */
    void delivered(StampedMessage message, SimHost receiver) {
        int number = message.number();
        if (message.checksum() != StampedMessage.checksum(message.payload())) {
            throw failure(message, receiver, "with other bytes than were sent");
        }
        if (number <= lastDelivered) {
            throw failure(message, receiver, "although it has delivered message " + lastDelivered + " before");
        }
        if (number - 1 > Math.max(lastDelivered, lastBeforeReset)) {
            throw failure(message, receiver, "although message " + (number - 1) + " was lost without a session reset");
        }
        lastDelivered = number;
    }

    private SimulationFailure failure(StampedMessage message, SimHost receiver, String why) {
        return new SimulationFailure("the messenger delivers message " + message.number() + " (type "
                + message.payload().type() + ") from " + sender + " to " + receiver + " " + why);
    }
}
