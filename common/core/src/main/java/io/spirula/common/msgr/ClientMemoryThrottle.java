package io.spirula.common.msgr;

import io.spirula.common.tenant.ThrottleLedger;
import org.jspecify.annotations.Nullable;

/**
 * Throttles one client connection by its memory use: its requests in flight, and the replies that it has not read yet.
 * A connection's share is an eighth of the memory that is still free for all clients. While it uses more, its requests
 * are not read. The share shrinks as memory fills up, so slow readers always leave some memory to the other clients.
 */
final class ClientMemoryThrottle {
    private static final int SHARES = 8;

    /**
     * The bytes in flight that suffice for a client whose socket is full. More requests would not make it faster, but
     * their replies would use up the daemon's buffer pools.
     */
    private static final long BEHIND_BYTES_MAX = 8 << 20;

    final MessengerTenant key;
    private long heldBytes;
    private long unreadBytes;
    /** The bytes of unread replies that have already been written to the link's send buffer. */
    private long bytesInLink;

    private @Nullable ProtocolV2 heldBack;

    ClientMemoryThrottle(MessengerTenant key) {
        this.key = key;
        key.sessions++;
    }

    void hold(int bytes) {
        heldBytes += bytes;
        key.held(bytes);
    }

    void release(int bytes) {
        heldBytes -= bytes;
        key.held(-bytes);
        resume();
    }

    long unreadBytes() {
        return unreadBytes;
    }

    /** Adds a queued reply to the client's unread bytes. */
    void add(int bytes) {
        unreadBytes += bytes;
        key.unread(bytes);
    }

    /**
     * Records that a queued reply was written to the socket's send buffer.
     *
     * @param taken whether the client keeps up with reading; if so, all bytes in the send buffer count as read
     */
    void written(int bytes, boolean taken) {
        bytesInLink += bytes;
        if (taken) {
            read(bytesInLink);
        }
    }

    private void read(long bytes) {
        bytesInLink -= bytes;
        unreadBytes -= bytes;
        key.unread(-bytes);
        resume();
    }

    /** Clears the client's unread bytes when the session ends. */
    void clear() {
        key.sessions--;
        heldBack = null;
        bytesInLink = unreadBytes;
        read(unreadBytes);
    }

    /**
     * Returns whether the client is throttled. If so, reading from {@code link} resumes when the client uses less
     * memory.
     */
    boolean holdsBack(ProtocolV2 link) {
        if (!hasUsedShare()) {
            return false;
        }
        if (heldBack == null) {
            (unreadBytes > 0 ? key.unreadBytes : key.requestBytes).record(ThrottleLedger.Effect.QUEUED);
        }
        heldBack = link;

        return true;
    }

    /**
     * Returns whether the client has used up its share of the messenger's memory. A client that uses no memory may
     * always send a request.
     */
    private boolean hasUsedShare() {
        long used = heldBytes + unreadBytes;
        return unreadBytes > 0 && used >= BEHIND_BYTES_MAX
                || used > 0 && used >= key.all.freeBytes() / SHARES && !key.isWithinGuarantee();
    }

    private void resume() {
        ProtocolV2 link = heldBack;
        if (link != null && !hasUsedShare()) {
            heldBack = null;
            key.all.reactor.execute(link::resume);
        }
    }
}
