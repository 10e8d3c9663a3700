package io.spirula.librados;

/**
 * Handles the events of a watch. The calls for one watch come one at a time and in order. They run on the
 * {@linkplain RadosBuilder#executor configured executor}, or else on a separate thread, where they may block. A client
 * that shares its application's reactor calls handlers on that reactor.
 *
 * @see IoCtx#watch
 */
@FunctionalInterface
public interface WatchHandler {
    /**
     * Handles a notification, for whose reply the notifier waits. When this method returns, an empty reply is sent,
     * unless the handler has replied or {@linkplain Notification#answerLater will reply later}. If it throws, no reply
     * is sent. The same notification may come again with another notify id if its notifier had to repeat it.
     *
     * @param notification the notification
     */
    void notified(Notification notification);

    /**
     * Called when the watch has ended: the object was removed (ENOTCONN), this client was silent for too long
     * (ETIMEDOUT), or it has been closed (ESHUTDOWN) or blocklisted (ENOTCONN or ESHUTDOWN). No further event comes;
     * register a new watch to continue.
     *
     * @param cookie the watch's cookie
     * @param why the reason
     */
    default void lost(long cookie, RadosException why) {}
}
