package io.spirula.mgr.session;

import io.spirula.common.message.Message;

/** Sends messages from the manager to OSDs. */
@FunctionalInterface
public interface OsdMessageSender {
    /** Sends a message. Returns false if the OSD is not connected to the manager. */
    boolean send(int osd, Message message);
}
