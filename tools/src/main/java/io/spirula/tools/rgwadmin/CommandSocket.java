package io.spirula.tools.rgwadmin;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * One connection of {@code radosgw-admin} to the Unix socket in the directory of a standalone gateway that runs. The
 * gateway executes the command, with the caller's standard streams. Each frame has a kind, a 32-bit length and bytes.
 */
final class CommandSocket {
    /** The most bytes of a frame, and so of a command's standard input. */
    static final int FRAME_BYTES_MAX = 1 << 20;

    /** The caller sends COMMAND. The gateway asks for the standard input with an empty INPUT, and ends with EXIT. */
    enum Kind {
        COMMAND,
        INPUT,
        OUTPUT,
        ERROR,
        EXIT
    }

    /** The kinds by their codes. */
    private static final List<Kind> KINDS = List.of(Kind.values());

    record Frame(Kind kind, byte[] bytes) {}

    private final DataInputStream in;
    private final OutputStream out;

    CommandSocket(SocketChannel channel) {
        in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
        out = Channels.newOutputStream(channel);
    }

    static UnixDomainSocketAddress addressIn(Path directory) {
        return UnixDomainSocketAddress.of(directory.resolve("admin.sock"));
    }

    /** Sends a command to the gateway in a directory, and returns the exit code. */
    static int run(
            Path directory,
            List<String> args,
            Map<String, String> environment,
            InputStream input,
            PrintStream output,
            PrintStream error)
            throws IOException {
        try (SocketChannel channel = SocketChannel.open(addressIn(directory))) {
            CommandSocket socket = new CommandSocket(channel);
            socket.send(
                    Kind.COMMAND,
                    new Encoder()
                            .list(args, (word, o) -> o.string(word))
                            .map(environment, (name, o) -> o.string(name), (value, o) -> o.string(value))
                            .toBytes()
                            .toArray());
            for (Frame frame = socket.receive(); ; frame = socket.receive()) {
                switch (frame.kind) {
                    case INPUT -> socket.send(Kind.INPUT, input.readNBytes(FRAME_BYTES_MAX));
                    case OUTPUT -> output.write(frame.bytes);
                    case ERROR -> error.write(frame.bytes);
                    case EXIT -> {
                        return new Decoder(Bytes.wrap(frame.bytes)).i32();
                    }
                    case COMMAND -> throw new IOException("the gateway has sent a command");
                }
                output.flush();
            }
        } catch (EOFException e) {
            throw new IOException("it has ended during the command", e);
        }
    }

    synchronized void send(Kind kind, byte[] bytes) throws IOException {
        out.write(ByteBuffer.allocate(1 + Integer.BYTES + bytes.length)
                .put((byte) KINDS.indexOf(kind))
                .putInt(bytes.length)
                .put(bytes)
                .array());
    }

    Frame receive() throws IOException {
        int kind = in.readUnsignedByte();
        int length = in.readInt();
        if (kind >= KINDS.size() || length < 0 || length > FRAME_BYTES_MAX) {
            throw new IOException("a frame of kind " + kind + " has " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return new Frame(KINDS.get(kind), bytes);
    }

    /** In the gateway: returns the caller's standard output or error. */
    PrintStream printer(Kind kind) {
        OutputStream framed = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                send(kind, new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int at = offset; at < offset + length; at += FRAME_BYTES_MAX) {
                    send(kind, Arrays.copyOfRange(bytes, at, Math.min(offset + length, at + FRAME_BYTES_MAX)));
                }
            }
        };
        return new PrintStream(framed, true, StandardCharsets.UTF_8);
    }

    /** In the gateway: fetches the caller's standard input. */
    InputStream input() throws IOException {
        send(Kind.INPUT, new byte[0]);
        return new ByteArrayInputStream(receive().bytes);
    }
}
