package io.spirula.common.msgr;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.message.Message;
import io.spirula.common.message.Payload;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A msgr2 session with one peer. A lossless session survives the failure of its link (TCP connection): messages are
 * numbered and kept until they are acknowledged. After a reconnect, both sides exchange the number of the last message
 * that they received. Ceph: AsyncConnection, and ProtocolV2 after the handshake.
 */
final class AsyncConnection implements Connection {
    /** The states of a session. Ceph: AsyncConnection's and ProtocolV2's states. */
    enum State {
        /** The session has no TCP connection yet: one is being opened, or a retry is scheduled. */
        CONNECTING,
        READY,
        /** The session has no TCP connection and nothing to send. It reconnects when either side has a message. */
        STANDBY,
        /** This side lost a connection race, and waits for the peer's TCP connection. */
        WAIT,
        CLOSED
    }

    private static final int MAX_QUEUED = 1_000_000;
    private static final RetryBackoff RECONNECT = RetryBackoff.doubling(Duration.ofMillis(200), Duration.ofSeconds(15));

    /**
     * The longest time for which the acknowledgement of a received message is delayed, in the hope that an outgoing
     * message can carry it. After this time, or after {@link #ACK_BYTES} bytes, it is sent on its own. The peer keeps
     * its messages in memory until they are acknowledged.
     */
    private static final Duration ACK_DELAY = Duration.ofMillis(20);

    private static final int ACK_BYTES = 1 << 20;

    private final AsyncMessenger messenger;
    private final EntityType peerType;
    private final MessengerSessionId key;
    private ConnectionPolicy policy;
    private State state = State.CONNECTING;
    private @Nullable ProtocolV2 protocol;
    private Reactor.Timer retry = () -> {};
    private int retries;

    private @Nullable AuthenticatedPeer authenticated;
    private @Nullable ConnectionFailure failure;
    private @Nullable Object attachment;

    private long inSeq;
    private boolean ackDue;
    private boolean ackScheduled;
    private int unacknowledgedBytes;
    private boolean keepaliveDue;
    private @Nullable Bytes unansweredKeepalive;
    private long lastKeepaliveAckNanos;
    private int dispatchedBytes;

    private final SendQueue queue = new SendQueue();

    /**
     * The memory accounting for the peer; null unless the peer is a client. Replies are counted only if the session is
     * lossy.
     */
    private @Nullable ClientMemoryThrottle memory;

    private final SessionNegotiation opening;

    AsyncConnection(AsyncMessenger messenger, MessengerSessionId key, EntityAddrs peerAddrs) {
        this.messenger = messenger;
        this.key = key;
        peerType = key.type();
        policy = messenger.options().policy(peerType);
        opening = new SessionNegotiation(messenger, this, peerType, peerAddrs);

        messenger.traffic().connected();
    }

    // ---- for users of the connection

    @Override
    public void send(Message message) {
        if (state == State.CLOSED) {
            return;
        }
        Payload payload = messenger.encode(message);
        if (memory != null && policy.isOfClient()) {
            memory.add(payload.size());
        }
        ProtocolV2 link = protocol;
        if (state == State.READY && queue.isEmpty() && link != null && link.isWritable()) {
            queue.add(payload);
            write(link);
            return;
        }
        if (queue.size() >= MAX_QUEUED) {
            messenger.reactor().execute(this::overrun);
            return;
        }
        queue.add(payload);
        wake();
    }

    private void wake() {
        if (state == State.STANDBY && !policy.server()) {
            opening.resumeNext();
            connect();
        }
    }

    @Override
    public EntityType peerType() {
        return peerType;
    }

    @Override
    public EntityId peerId() {
        return opening.peerId();
    }

    @Override
    public EntityAddrs peerAddrs() {
        return opening.peerAddrs();
    }

    @Override
    public EntityAddr socketAddr() {
        return protocol == null ? EntityAddr.NONE : protocol.remoteAddress();
    }

    @Override
    public @Nullable AuthenticatedPeer authenticated() {
        return authenticated;
    }

    @Override
    public long peerFeatures() {
        return opening.features();
    }

    @Override
    public @Nullable ConnectionFailure failure() {
        return failure;
    }

    void failed(ProtocolV2 link, ConnectionFailure why) {
        if (link == protocol) {
            failure = why;
        }
    }

    @Override
    public long undeliveredBytes() {
        return queue.bytes();
    }

    @Override
    public boolean isConnected() {
        return state == State.READY;
    }

    @Override
    public boolean isClosed() {
        return state == State.CLOSED;
    }

    @Override
    public void close() {
        if (state == State.CLOSED) {
            return;
        }
        state = State.CLOSED;
        retry.cancel();
        dropLink();
        queue.clear();
        if (memory != null) {
            memory.clear();
        }
        messenger.unregister(this);
        messenger.traffic().closed();
    }

    @Override
    public void breakLink() {
        ProtocolV2 link = protocol;
        if (link != null) {
            link.close();
            linkLost(link);
        }
    }

    @Override
    public void sendKeepalive() {
        if (state == State.CLOSED) {
            return;
        }
        keepaliveDue = true;
        ProtocolV2 link = protocol;
        if (state == State.READY && link != null) {
            writeKeepalive(link);
        } else {
            wake();
        }
    }

    private void writeKeepalive(ProtocolV2 link) {
        keepaliveDue = false;
        Instant now = messenger.reactor().clock().now();
        link.send(FrameTag.KEEPALIVE2, new Encoder(8).time(now).toBytes());
    }

    @Override
    public long lastKeepaliveAckNanos() {
        return lastKeepaliveAckNanos;
    }

    @Override
    public @Nullable Object attachment() {
        return attachment;
    }

    @Override
    public void attach(@Nullable Object newAttachment) {
        attachment = newAttachment;
    }

    @Override
    public int hold(int replyBytes) {
        int bytes = dispatchedBytes == 0 ? 0 : Math.addExact(dispatchedBytes, replyBytes);
        dispatchedBytes = 0;
        if (bytes != 0 && memory != null) {
            memory.hold(bytes);
        }
        return bytes;
    }

    @Override
    public void release(int heldBytes) {
        if (heldBytes != 0 && memory != null) {
            memory.release(heldBytes);
        }
    }

    @Override
    public RequestCostAccount newRequestCost() {
        return memory == null ? RequestCostAccount.FREE : new EntityRequestCharge(memory.key, memory);
    }

    @Override
    public Runnable keep(long bytes) {
        if (memory == null) {
            return () -> {};
        }
        MessengerTenant share = memory.key;
        share.keptBytes.add(bytes);
        return () -> share.keptBytes.add(-bytes);
    }

    @Override
    public String toString() {
        return opening.peerId() + " " + opening.peerAddrs();
    }

    // ---- connecting

    EntityAddr target() {
        return key.address();
    }

    MessengerSessionId key() {
        return key;
    }

    State state() {
        return state;
    }

    ConnectionPolicy policy() {
        return policy;
    }

    void connect() {
        state = State.CONNECTING;
        opening.attempt();
        ProtocolV2 link = new ProtocolV2(messenger, this);
        protocol = link;
        messenger.open(target(), link);
    }

    SessionNegotiation opening() {
        return opening;
    }

    long inSeq() {
        return inSeq;
    }

    /** Handles a frame of the session other than a message. */
    void handle(ProtocolV2 link, int tag, Decoder in) {
        if (state == State.READY) {
            handleReady(link, tag, in);
        } else {
            opening.handle(link, tag, in);
        }
    }

    /** Completes the opening of the session after the peer's SERVER_IDENT, which says whether the session is lossy. */
    void opened(ProtocolV2 link, boolean lossy) {
        policy = new ConnectionPolicy(lossy, policy.server(), policy.standby(), policy.resetCheck());
        ready(link);
        messenger.dispatcher().connected(this);
    }

    /**
     * Completes a reconnect after the peer's SESSION_RECONNECT_OK. {@code peerInSeq} is the sequence number of the last
     * message that the peer received.
     */
    void resumed(ProtocolV2 link, long peerInSeq) {
        queue.discardUpTo(peerInSeq);
        ready(link);
        messenger.dispatcher().connected(this);
    }

    /**
     * Handles a WAIT frame, which means that both sides have connected at the same time and the peer's attempt wins.
     * Closes this side's TCP connection and waits for the peer's.
     */
    void waitForPeer(ProtocolV2 link) {
        state = State.WAIT;
        link.fail("the peer connects to us at the same time", false);
    }

    /** Resets this side of the session, because the peer has lost its side. */
    void resetSession() {
        queue.reset();
        opening.forget();
        restartReceiving();
        messenger.dispatcher().remoteReset(this);
    }

    void restartReceiving() {
        inSeq = 0;
        acknowledged();
    }

    private void ready(ProtocolV2 link) {
        state = State.READY;
        retries = 0;
        lastKeepaliveAckNanos = messenger.reactor().clock().nanoTime();
        link.established();
        if (keepaliveDue) {
            writeKeepalive(link);
        }
        drain(link);
    }

    private void drain(ProtocolV2 link) {
        while (state == State.READY && !queue.isEmpty() && link.isWritable()) {
            write(link);
        }
    }

    private void write(ProtocolV2 link) {
        queue.writeNext(!policy.lossy(), payload -> write(link, payload));
    }

    private void write(ProtocolV2 link, Payload payload) {
        acknowledged();
        messenger.traffic().sent(payload);
        link.sendMessage(payload, queue.lastSeq(), inSeq);
        if (memory != null && policy.isOfClient()) {
            memory.written(payload.size(), link.isWritable());
        }
    }

    // ---- the open session

    private void handleReady(ProtocolV2 link, int tag, Decoder in) {
        switch (tag) {
            case FrameTag.KEEPALIVE2 -> {
                unansweredKeepalive = in.raw(8).compact();
                answerKeepalive(link);
            }
            case FrameTag.KEEPALIVE2_ACK ->
                lastKeepaliveAckNanos = messenger.reactor().clock().nanoTime();
            case FrameTag.ACK -> queue.acknowledged(in.u64());
            default -> throw new MalformedInput("a frame of tag " + tag + " within a session");
        }
    }

    /**
     * Acknowledges the peer's last keepalive, but only while the TCP connection is writable, so that acknowledgements
     * do not pile up.
     */
    private void answerKeepalive(ProtocolV2 link) {
        Bytes stamp = unansweredKeepalive;
        if (stamp != null && state == State.READY && link.isWritable()) {
            unansweredKeepalive = null;
            link.send(FrameTag.KEEPALIVE2_ACK, stamp);
        }
    }

    void receive(ProtocolV2 link, FrameReader frame) {
        if (state != State.READY) {
            throw new MalformedInput("a message before the session is open");
        }
        Decoder header = new Decoder(frame.segment(0));
        long seq = header.u64();
        long tid = header.u64();
        int type = header.u16();
        int priority = header.u16();
        int version = header.u16();
        int padding = header.i32();
        int dataOffset = header.u16();
        long ackSeq = header.u64();
        header.u8();
        int compatVersion = header.u16();
        Bytes data = frame.segment(3);
        if (padding != 0) {
            if (padding < 0 || padding > data.size()) {
                throw new MalformedInput("a message with " + padding + " bytes before its data");
            }
            data = data.slice(padding, data.size() - padding);
        }
        queue.acknowledged(ackSeq);
        if (seq <= inSeq) {
            return; // The message was received before and is repeated.
        }
        inSeq = seq;
        Bytes front = frame.segment(1);
        Bytes middle = frame.segment(2);
        if (!policy.lossy()) {
            oweAck(link, front.size() + middle.size() + data.size());
        }
        dispatch(new Payload(type, version, compatVersion, priority, tid, dataOffset, front, middle, data));
    }

    /**
     * Decodes a message and passes it to the dispatcher. If the message is invalid or forbidden for this peer, closes
     * the whole session, because after a mere reconnect the peer would resend the same message.
     */
    private void dispatch(Payload payload) {
        messenger.traffic().received(payload);
        dispatchedBytes = payload.size();
        try {
            messenger.dispatcher().dispatch(this, messenger.decode(peerType, payload));
        } catch (MalformedInput e) {
            if (e instanceof ForbiddenMessageException forbidden) {
                messenger.dispatcher().denied(this, forbidden.type());
            }
            messenger.log(
                    socketAddr(),
                    AsyncMessenger.LOG::warn,
                    "closed the connection to " + this + ": its message of type " + payload.type() + ": "
                            + e.getMessage());
            abandon();
        } finally {
            dispatchedBytes = 0;
        }
    }

    private void oweAck(ProtocolV2 link, int bytes) {
        ackDue = true;
        unacknowledgedBytes += bytes;
        if (unacknowledgedBytes >= ACK_BYTES) {
            acknowledge(link);
        } else if (!ackScheduled) {
            ackScheduled = true;
            messenger.reactor().schedule(ACK_DELAY, () -> {
                ackScheduled = false;
                ProtocolV2 current = protocol;
                if (ackDue && state == State.READY && current != null) {
                    acknowledge(current);
                }
            });
        }
    }

    /** Sends an acknowledgement of all received messages. */
    private void acknowledge(ProtocolV2 link) {
        acknowledged();
        link.send(FrameTag.ACK, ControlFrames.number(inSeq));
    }

    private void acknowledged() {
        ackDue = false;
        unacknowledgedBytes = 0;
    }

    void writable(ProtocolV2 link) {
        if (link == protocol) {
            if (memory != null) {
                memory.written(0, true);
            }
            answerKeepalive(link);
            drain(link);
        }
    }

    /**
     * Returns whether the client is throttled, so that its next requests must not be read now. Reading resumes
     * automatically when the throttling ends.
     */
    boolean isHeldBack(ProtocolV2 link) {
        return memory != null && memory.holdsBack(link);
    }

    // ---- losing the link

    void refused(ProtocolV2 link) {
        if (link == protocol && state == State.CONNECTING) {
            messenger.dispatcher().refused(this);
        }
    }

    void linkLost(ProtocolV2 link) {
        if (link != protocol || state == State.CLOSED) {
            return;
        }
        protocol = null;
        boolean wasReady = state == State.READY;
        if (policy.lossy()) {
            if (wasReady) {
                abandon();
            } else {
                // The dispatcher usually connects again immediately. The delay prevents a busy loop.
                retryAfter(RECONNECT.jittered(messenger.random()), () -> abandon());
            }
            return;
        }
        queue.requeueSent();
        if (policy.server() || policy.standby() && queue.isEmpty() && !keepaliveDue && state != State.WAIT) {
            state = State.STANDBY;
        } else if (wasReady) {
            opening.resumeNext();
            connect();
        } else {
            Duration backoff =
                    state == State.WAIT ? RECONNECT.max() : RECONNECT.jittered(retries++, messenger.random());
            opening.resumeNext();
            retryAfter(backoff, this::connect);
        }
    }

    private void retryAfter(Duration delay, Runnable task) {
        retry.cancel();
        retry = messenger.reactor().schedule(delay, () -> {
            if (state != State.CLOSED && protocol == null) {
                task.run();
            }
        });
    }

    private void dropLink() {
        ProtocolV2 link = protocol;
        protocol = null;
        if (link != null) {
            link.close();
        }
    }

    /** Closes the session and notifies the dispatcher. */
    void abandon() {
        if (state != State.CLOSED) {
            close();
            messenger.dispatcher().reset(this);
        }
    }

    private void overrun() {
        AsyncMessenger.LOG.warn(
                "{}: ended the session with {}: {} messages wait to be sent", messenger.self(), this, MAX_QUEUED);
        abandon();
    }

    /** Returns the size of the replies that the client has not read yet. */
    long unreadBytes() {
        return memory == null ? 0 : memory.unreadBytes();
    }

    // ---- taking over a link that the peer opened

    /** Starts this session anew on an accepted TCP connection, on which the peer has sent CLIENT_IDENT. */
    void adopt(ProtocolV2 link, ControlFrames.ClientIdent ident) {
        takeLink(link);
        restartReceiving();
        opening.accept(link, ident);
        ready(link);
        messenger.dispatcher().accepted(this);
    }

    /** Continues this session on an accepted TCP connection, on which the peer has sent SESSION_RECONNECT. */
    void resume(ProtocolV2 link, ControlFrames.Reconnect reconnect) {
        takeLink(link);
        queue.discardUpTo(reconnect.messageSeq());
        opening.acceptAgain(link, reconnect);
        ready(link);
        messenger.dispatcher().accepted(this);
    }

    private void takeLink(ProtocolV2 link) {
        retry.cancel();
        dropLink();
        queue.requeueSent();
        protocol = link;
        link.attach(this);
        authenticated = link.peer();
        if (memory == null && policy.server()) {
            memory = new ClientMemoryThrottle(link.share());
        }
    }
}
