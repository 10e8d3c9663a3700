package io.spirula.common.msgr;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the msgr2 frames that open or resume a session, on both the connecting and the accepting side. Each side
 * identifies its end of the session by a cookie. {@code globalSeq} numbers all connection attempts of a process, and
 * {@code connectSeq} those of this session. Ceph: ProtocolV2, dev/msgr2.
 */
final class SessionNegotiation {
    private final AsyncMessenger messenger;
    private final AsyncConnection session;
    private EntityId peerId;
    private EntityAddrs peerAddrs;
    private long features;
    private long globalSeq;
    private long peerGlobalSeq;
    private long connectSeq;
    private long clientCookie;
    private long serverCookie;

    SessionNegotiation(AsyncMessenger messenger, AsyncConnection session, EntityType peerType, EntityAddrs peerAddrs) {
        this.messenger = messenger;
        this.session = session;
        this.peerAddrs = peerAddrs;
        peerId = new EntityId(peerType, -1);
    }

    EntityId peerId() {
        return peerId;
    }

    EntityAddrs peerAddrs() {
        return peerAddrs;
    }

    long features() {
        return features;
    }

    long clientCookie() {
        return clientCookie;
    }

    long serverCookie() {
        return serverCookie;
    }

    long peerGlobalSeq() {
        return peerGlobalSeq;
    }

    long connectSeq() {
        return connectSeq;
    }

    /** Assigns a sequence number to another attempt to connect. */
    void attempt() {
        globalSeq = messenger.nextGlobalSeq(0);
    }

    /** Increments connect_seq for the next reconnect, if a session has been established. */
    void resumeNext() {
        if (serverCookie != 0) {
            connectSeq++;
        }
    }

    /**
     * Clears the session's cookies and its connect and peer sequence numbers, because the peer has lost the session.
     */
    void forget() {
        clientCookie = 0;
        serverCookie = 0;
        connectSeq = 0;
        peerGlobalSeq = 0;
    }

    // ---- we connect

    /** Opens or continues the session on an authenticated link. */
    void begin(ProtocolV2 link) {
        if (serverCookie != 0) {
            sendReconnect(link);
        } else {
            sendClientIdent(link);
        }
    }

    private void sendClientIdent(ProtocolV2 link) {
        boolean lossy = session.policy().lossy();
        if (!lossy && clientCookie == 0) {
            clientCookie = messenger.cookie();
        }
        ControlFrames.ClientIdent ident = new ControlFrames.ClientIdent(
                messenger.learnt(link.link().localAddress()),
                session.target(),
                messenger.self().number(),
                globalSeq,
                Features.ANNOUNCED,
                messenger.requiredFeatures(),
                lossy ? ControlFrames.LOSSY : 0,
                clientCookie);
        link.send(FrameTag.CLIENT_IDENT, ident.encode());
    }

    private void sendReconnect(ProtocolV2 link) {
        ControlFrames.Reconnect reconnect = new ControlFrames.Reconnect(
                messenger.addrs(), clientCookie, serverCookie, globalSeq, connectSeq, session.inSeq());
        link.send(FrameTag.SESSION_RECONNECT, reconnect.encode());
    }

    /** Handles the peer's reply to the request to open or continue the session. */
    void handle(ProtocolV2 link, int tag, Decoder in) {
        switch (tag) {
            case FrameTag.SERVER_IDENT -> serverIdent(link, ControlFrames.ServerIdent.decode(in));
            case FrameTag.IDENT_MISSING_FEATURES ->
                throw new MalformedInput("the peer requires features " + Long.toHexString(in.u64()));
            case FrameTag.SESSION_RECONNECT_OK -> session.resumed(link, in.u64());
            case FrameTag.SESSION_RESET -> sessionReset(link, in.bool());
            case FrameTag.SESSION_RETRY -> {
                connectSeq = in.u64() + 1;
                sendReconnect(link);
            }
            case FrameTag.SESSION_RETRY_GLOBAL -> {
                globalSeq = messenger.nextGlobalSeq(in.u64());
                sendReconnect(link);
            }
            case FrameTag.WAIT -> session.waitForPeer(link);
            default -> throw new MalformedInput("a frame of tag " + tag + " while the session is being opened");
        }
    }

    private void serverIdent(ProtocolV2 link, ControlFrames.ServerIdent ident) {
        if (!ident.addrs().list().contains(session.target())) {
            throw new MalformedInput("the peer is " + ident.addrs() + " instead of " + session.target());
        }
        serverCookie = ident.cookie();
        peerAddrs = ident.addrs();
        peerId = new EntityId(session.peerType(), ident.gid());
        features = ident.supported() & Features.OFFERED;
        peerGlobalSeq = ident.globalSeq();
        session.opened(link, (ident.flags() & ControlFrames.LOSSY) != 0);
    }

    private void sessionReset(ProtocolV2 link, boolean full) {
        if (full) {
            session.resetSession();
        } else {
            serverCookie = 0;
            connectSeq = 0;
            session.restartReceiving();
        }
        if (!session.isClosed()) {
            sendClientIdent(link);
        }
    }

    // ---- the peer connects

    /** Accepts a new session that the peer opens. */
    void accept(ProtocolV2 link, ControlFrames.ClientIdent ident) {
        clientCookie = ident.cookie();
        peerId = new EntityId(session.peerType(), numberOf(ident, link.peer()));
        peerAddrs = ident.addrs();
        features = ident.supported() & Features.OFFERED;
        peerGlobalSeq = ident.globalSeq();
        boolean lossy = session.policy().lossy();
        if (!lossy) {
            serverCookie = messenger.cookie();
        }
        ControlFrames.ServerIdent answer = new ControlFrames.ServerIdent(
                messenger.addrs(),
                messenger.self().number(),
                messenger.nextGlobalSeq(0),
                Features.OFFERED,
                messenger.requiredFeatures(),
                lossy ? ControlFrames.LOSSY : 0,
                serverCookie);
        link.send(FrameTag.SERVER_IDENT, answer.encode());
    }

    /**
     * Returns the number in the peer's entity id. For a client, this is its authenticated global id, whatever it
     * claims.
     */
    private long numberOf(ControlFrames.ClientIdent ident, @Nullable AuthenticatedPeer peer) {
        if (peer != null && session.peerType() == EntityType.CLIENT) {
            return peer.globalId();
        }
        return ident.gid();
    }

    /** Accepts the peer's SESSION_RECONNECT, and replies with the sequence number of the last received message. */
    void acceptAgain(ProtocolV2 link, ControlFrames.Reconnect reconnect) {
        peerGlobalSeq = reconnect.globalSeq();
        connectSeq = reconnect.connectSeq();
        link.send(FrameTag.SESSION_RECONNECT_OK, ControlFrames.number(session.inSeq()));
    }
}
