package io.spirula.common.msgr;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;

/**
 * Handles an accepted TCP connection (link) after authentication: the link opens a new session, continues an existing
 * one, or is refused. If both sides connect at the same moment, both compare the addresses and come to the same
 * decision. Ceph: ProtocolV2::handle_client_ident, handle_reconnect, handle_existing_connection.
 */
record SessionAcceptor(AsyncMessenger messenger) {

    private static final int ADDRESSES_MAX = 8;

    void handle(ProtocolV2 link, int tag, Decoder in) {
        switch (tag) {
            case FrameTag.CLIENT_IDENT -> clientIdent(link, ControlFrames.ClientIdent.decode(in));
            case FrameTag.SESSION_RECONNECT -> reconnect(link, ControlFrames.Reconnect.decode(in));
            default -> throw new MalformedInput("a frame of tag " + tag + " where a session should be opened");
        }
    }

    private void clientIdent(ProtocolV2 link, ControlFrames.ClientIdent ident) {
        if (ident.addrs().isEmpty() || ident.addrs().front().equals(EntityAddr.NONE)) {
            throw new MalformedInput("a peer without an address");
        }
        if (ident.addrs().list().size() > ADDRESSES_MAX) {
            throw new MalformedInput("a peer with too many addresses");
        }
        EntityName name = requireNonNull(link.peer()).name();
        if (link.peerType() == EntityType.OSD && !name.id().equals(Long.toString(ident.gid()))) {
            throw new MalformedInput(name + " says that it is osd." + ident.gid());
        }
        messenger.learnt(link.link().localAddress());
        if (!messenger.isOurs(ident.target())) {
            // This is normal after a rebind, until the peer learns the new address.
            link.fail("the peer expects " + ident.target() + ", but this is " + messenger.addrs(), false);
            return;
        }
        long missing = messenger.requiredFeatures() & ~ident.supported();
        if (missing != 0) {
            link.send(FrameTag.IDENT_MISSING_FEATURES, ControlFrames.number(missing));
            return;
        }
        AsyncConnection existing = messenger.lookup(key(link, ident.addrs()));
        if (existing == null) {
            open(link, ident);
        } else {
            existing(link, ident, existing);
        }
    }

    private MessengerSessionId key(ProtocolV2 link, EntityAddrs stated) {
        boolean served = messenger.options().policy(link.peerType()).server();
        return new MessengerSessionId(
                link.peerType(),
                AsyncMessenger.key(stated),
                served ? requireNonNull(link.peer()).name() : null);
    }

    private void open(ProtocolV2 link, ControlFrames.ClientIdent ident) {
        AsyncConnection session = new AsyncConnection(messenger, key(link, ident.addrs()), ident.addrs());
        messenger.register(session);
        session.adopt(link, ident);
    }

    private void existing(ProtocolV2 link, ControlFrames.ClientIdent ident, AsyncConnection existing) {
        SessionNegotiation known = existing.opening();
        if (known.peerGlobalSeq() > ident.globalSeq()) {
            link.fail("a stale connection of " + ident.addrs(), false);
            return;
        }
        if (existing.policy().lossy()) {
            existing.abandon();
            open(link, ident);
            return;
        }
        boolean peerForgot =
                known.serverCookie() != 0 && known.clientCookie() != 0 && known.clientCookie() != ident.cookie();
        if (peerForgot) {
            if (existing.policy().resetCheck()) {
                existing.resetSession();
            }
            if (existing.isClosed()) { // The dispatcher may close a session that the peer has lost.
                open(link, ident);
            } else {
                existing.adopt(link, ident);
            }
            return;
        }
        boolean race = known.clientCookie() != ident.cookie()
                && existing.state() != AsyncConnection.State.READY
                && existing.state() != AsyncConnection.State.STANDBY;
        if (race && !weLose(ident.addrs(), existing)) {
            existing.sendKeepalive(); // The peer has messages to send, so this side must connect.
            link.send(FrameTag.WAIT, Bytes.EMPTY);
            return;
        }
        existing.adopt(link, ident);
    }

    /**
     * Returns whether the peer wins a connection race, so that its link replaces this side's attempt to connect. The
     * side with the lower address wins.
     */
    private boolean weLose(EntityAddrs peer, AsyncConnection existing) {
        return existing.policy().server() || compare(AsyncMessenger.key(peer), messenger.key()) < 0;
    }

    /** Compares addresses in the order of Ceph's entity_addr_t, which compares them as bytes in memory. */
    private static int compare(EntityAddr a, EntityAddr b) {
        return EntityAddr.CODEC.toBytes(a).compareTo(EntityAddr.CODEC.toBytes(b));
    }

    private void reconnect(ProtocolV2 link, ControlFrames.Reconnect reconnect) {
        AsyncConnection existing = messenger.lookup(key(link, reconnect.addrs()));
        if (existing == null) {
            reset(link, true);
            return;
        }
        SessionNegotiation known = existing.opening();
        if (known.clientCookie() != reconnect.clientCookie()) {
            reset(link, existing.policy().resetCheck());
        } else if (known.serverCookie() == 0) {
            // The peer never received this side's ident. It opens the session again and keeps its queued messages.
            reset(link, false);
        } else if (known.peerGlobalSeq() > reconnect.globalSeq()) {
            link.send(FrameTag.SESSION_RETRY_GLOBAL, ControlFrames.number(known.peerGlobalSeq()));
        } else if (known.connectSeq() > reconnect.connectSeq()) {
            link.send(FrameTag.SESSION_RETRY, ControlFrames.number(known.connectSeq()));
        } else if (known.connectSeq() == reconnect.connectSeq()
                && !existing.policy().server()
                && compare(AsyncMessenger.key(reconnect.addrs()), messenger.key()) > 0) {
            link.send(FrameTag.WAIT, Bytes.EMPTY);
        } else {
            existing.resume(link, reconnect);
        }
    }

    private static void reset(ProtocolV2 link, boolean full) {
        link.send(FrameTag.SESSION_RESET, ControlFrames.flag(full));
    }
}
