package io.spirula.common.msgr;

import io.spirula.common.auth.AuthMethod;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.ConnectionMode;
import io.spirula.common.auth.KeyServer;
import io.spirula.common.auth.MonAuthClient;
import io.spirula.common.auth.MonAuthServer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.Ping;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.it.fuzz.FuzzTarget;
import io.spirula.rgw.store.VirtualReactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Fuzz targets for msgr2. A messenger refuses input by closing the link, and never throws. */
public final class MessengerTargets {
    private static final EntityAddr OWN = EntityAddr.msgr2("192.0.2.1", 3300, 0);
    private static final EntityAddr PEER = EntityAddr.msgr2("192.0.2.2", 3300, 0);
    private static final EntityName NAME = EntityName.parse("mon.a");

    private MessengerTargets() {}

    /** Returns a fuzz target whose input is the stream of bytes to a server, from the banner on. */
    public static FuzzTarget bytes() {
        return new FuzzTarget(List.of(), List.of(framed(fromClient(EntityType.CLIENT))), input -> deliver(input, true));
    }

    /** Returns a fuzz target whose input is a list of frames to a server, which get valid CRCs. */
    public static FuzzTarget server() {
        return new FuzzTarget(
                List.of(),
                List.of(fromClient(EntityType.CLIENT), fromClient(EntityType.MON)),
                input -> deliver(framed(input), true));
    }

    /** Returns a fuzz target whose input is a list of frames to a client, which get valid CRCs. */
    public static FuzzTarget client() {
        Bytes seed = session(
                EntityType.MON,
                frame(
                        FrameTag.AUTH_DONE,
                        new ControlFrames.AuthDone(1, ConnectionMode.CRC.code(), Bytes.EMPTY).encode()),
                frame(
                        FrameTag.SERVER_IDENT,
                        new ControlFrames.ServerIdent(EntityAddrs.of(PEER), 1, 1, -1, 0, 0, 1).encode()));
        return new FuzzTarget(List.of(), List.of(seed), input -> deliver(framed(input), false));
    }

    private static Bytes fromClient(EntityType type) {
        Bytes login = new Encoder()
                .u8(10)
                .put(EntityName.CODEC, new EntityName(type, "b"))
                .u64(0)
                .toBytes();
        return session(
                type,
                frame(
                        FrameTag.AUTH_REQUEST,
                        new ControlFrames.AuthRequest(AuthMethod.NONE.code(), List.of(ConnectionMode.CRC.code()), login)
                                .encode()),
                frame(
                        FrameTag.CLIENT_IDENT,
                        new ControlFrames.ClientIdent(EntityAddrs.of(PEER), OWN, 1, 1, -1, 0, 0, 1).encode()));
    }

    private static Bytes session(EntityType type, Bytes auth, Bytes ident) {
        return Bytes.concat(List.of(
                frame(FrameTag.HELLO, new ControlFrames.Hello(type, OWN).encode()),
                auth,
                frame(FrameTag.AUTH_SIGNATURE, Bytes.zeros(32)),
                ident,
                frame(FrameTag.KEEPALIVE2, Bytes.zeros(8)),
                frame(FrameTag.ACK, Bytes.zeros(8)),
                frame(
                        FrameTag.MESSAGE,
                        new Encoder()
                                .u64(1)
                                .u64(0)
                                .u16(Ping.TYPE.code())
                                .zeros(23)
                                .toBytes())));
    }

    private static Bytes frame(int tag, Bytes body) {
        return new Encoder().u8(tag).u8(body.size()).raw(body).toBytes();
    }

    private static Bytes framed(Bytes frames) {
        Encoder out = new Encoder().raw(Banner.ours());
        FrameWriter writer = new FrameWriter((bytes, from, length) -> out.raw(Bytes.wrap(bytes, from, length)));
        Decoder in = new Decoder(frames);
        while (in.remaining() >= 2) {
            writer.control(in.u8(), in.raw(Math.min(in.u8(), in.remaining())));
        }
        return out.toBytes();
    }

    /** Returns whether a new messenger dispatches a message from the stream. */
    private static boolean deliver(Bytes stream, boolean toServer) {
        VirtualReactor reactor = new VirtualReactor();
        Random random = new Random(1);
        KeyServer keys = new KeyServer(name -> null, random, reactor.clock());
        Wire wire = new Wire(new Decoder(stream), new ArrayList<>());
        AsyncMessenger messenger = new AsyncMessenger(
                reactor,
                wire,
                new EntityId(EntityType.MON, 0),
                MessengerOptions.mon(),
                new MonAuthClient(AuthSettings.none(EntityType.MON), NAME, keys, random),
                new MonAuthServer(
                        AuthSettings.of(EntityType.MON, "cephx,none", "cephx,none", "cephx,none"),
                        keys,
                        () -> 1,
                        () -> false,
                        random),
                random,
                DaemonMessages.REGISTRY::decodeFrom);
        List<Message> received = new ArrayList<>();
        messenger.setDispatcher((connection, message) -> received.add(message));
        messenger.bind(OWN);
        if (!toServer) {
            messenger.connect(EntityType.MON, EntityAddrs.of(PEER));
        }
        reactor.advance(Duration.ZERO);
        Transport.LinkHandler handler = wire.ends.getLast().accept();
        handler.connected(wire);
        handler.received(wire);
        reactor.advance(Duration.ZERO);
        handler.closed("the input has ended", false);
        reactor.advance(Duration.ofSeconds(1));
        return !received.isEmpty();
    }

    /** A transport with one link, which supplies the input and discards the output. */
    private record Wire(Decoder in, List<Transport.Acceptor> ends)
            implements Transport, Transport.ByteStreamConnection, Transport.ByteSource {
        @Override
        public void connect(EntityAddr target, LinkHandler handler) {
            ends.add(() -> handler);
        }

        @Override
        public EntityAddr bind(EntityAddr address, Acceptor acceptor) {
            ends.add(acceptor);
            return address;
        }

        @Override
        public int available() {
            return in.remaining();
        }

        @Override
        public void read(byte[] target, int at, int count) {
            in.raw(count).copyTo(target, at);
        }

        @Override
        public void write(byte[] source, int from, int length) {}

        @Override
        public void flush() {}

        @Override
        public void close() {}

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void setReading(boolean on) {}

        @Override
        public EntityAddr localAddress() {
            return OWN;
        }

        @Override
        public EntityAddr remoteAddress() {
            return PEER;
        }
    }
}
