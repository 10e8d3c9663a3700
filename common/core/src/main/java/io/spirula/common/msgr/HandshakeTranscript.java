package io.spirula.common.msgr;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;

/**
 * Records all bytes of a handshake before its signatures, in both directions. Each side signs the bytes that it
 * received. The length is limited.
 */
final class HandshakeTranscript {
    private static final int MAX_BYTES = 256 << 10;

    private final Encoder received = new Encoder(1024);
    private final Encoder sent = new Encoder(1024);
    private boolean stopped;

    private void add(Encoder transcript, byte[] source, int from, int length) {
        if (stopped) {
            return;
        }
        if (length > MAX_BYTES - transcript.size()) {
            throw new MalformedInput("a handshake of more than " + MAX_BYTES + " bytes");
        }
        transcript.raw(Bytes.wrap(source, from, length));
    }

    Bytes received() {
        return received.toBytes();
    }

    Bytes sent() {
        return sent.toBytes();
    }

    /** Ends the recording of the handshake. */
    void stop() {
        stopped = true;
    }

    Transport.ByteSource recording(Transport.ByteSource source) {
        return new Transport.ByteSource() {
            @Override
            public int available() {
                return source.available();
            }

            @Override
            public void read(byte[] target, int at, int count) {
                source.read(target, at, count);
                add(received, target, at, count);
            }
        };
    }

    Transport.ByteSink recording(Transport.ByteStreamConnection link) {
        return (source, from, length) -> {
            add(sent, source, from, length);
            link.write(source, from, length);
        };
    }
}
