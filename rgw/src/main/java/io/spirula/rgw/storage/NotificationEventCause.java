package io.spirula.rgw.storage;

/**
 * The request that causes changes of objects, as notifications report it.
 *
 * @param user the id of the user who sent the request; empty if there is none
 * @param address the client's address
 * @param request the id of the request; empty for the gateway's own work
 * @param event the event of a stored or changed version, such as {@code ObjectCreated:Put}; empty for none
 * @param removal the kind of events of removed versions, such as {@code ObjectRemoved}
 */
public record NotificationEventCause(String user, String address, String request, String event, String removal) {
    /** The cause of changes that send no notification. */
    public static final NotificationEventCause NONE = new NotificationEventCause("", "", "", "", "");
}
