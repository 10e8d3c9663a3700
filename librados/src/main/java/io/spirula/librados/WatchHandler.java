package io.spirula.librados;

/**
 * Handles the events of a watch. Calls come one at a time for each watch, in order, on the builder's executor, or else
 * on a thread of their own that may block. A client that shares its application's reactor calls handlers there.
 *
 * @see IoCtx#watch
 */
@FunctionalInterface
public interface WatchHandler {
    /**
     * Handles a notification, for whose reply the notifier waits. When this method returns, an empty reply is sent,
     * unless the handler has replied or {@linkplain Notification#answerLater will reply later}. If it throws, no reply
     * is sent. The same notification may come again with another notify id if its notifier had to repeat it.
     */
    void notified(Notification notification);

    /**
     * Called when the watch has ended: the object was removed (ENOTCONN), or this client was silent for too long
     * (ETIMEDOUT). No further event comes; register a new watch to continue.
     */
    default void lost(long cookie, RadosException why) {}
}
