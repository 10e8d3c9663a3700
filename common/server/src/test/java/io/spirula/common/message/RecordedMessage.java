package io.spirula.common.message;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;

/**
 * A message that a program of upstream Ceph 16.2.15 sent, without its msgr2 frame. The resource contains the messages
 * one after the other, in little-endian order: type, version, compat version and priority (16 bits each), transaction
 * id (64), data offset (16), the segments' lengths (32 each), the segments.
 */
record RecordedMessage(String name, Payload payload) {
    static List<RecordedMessage> all() {
        List<RecordedMessage> all = new ArrayList<>();
        Decoder in = new Decoder(resource("/message/recorded.bin.gz"));
        while (in.hasRemaining()) {
            RecordedMessage next = next(in, all.size());
            all.add(next);
        }
        return all;
    }

    private static RecordedMessage next(Decoder in, int index) {
        int type = in.u16();
        int version = in.u16();
        int compat = in.u16();
        int priority = in.u16();
        long tid = in.u64();
        int dataOffset = in.u16();
        int front = in.i32();
        int middle = in.i32();
        int data = in.i32();
        Payload payload = new Payload(
                type, version, compat, priority, tid, dataOffset, in.raw(front), in.raw(middle), in.raw(data));
        return new RecordedMessage("#" + index + " of type " + type, payload);
    }

    private static Bytes resource(String path) {
        try (InputStream raw = RecordedMessage.class.getResourceAsStream(path)) {
            if (raw == null) {
                throw new IllegalStateException("no resource " + path);
            }
            return Bytes.wrap(new DataInputStream(new GZIPInputStream(raw)).readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
