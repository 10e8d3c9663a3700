package io.spirula.it.compatibility;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectChangeCodec;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The encoding of a message, of a call between zones, or of a structure that messages carry as bytes. */
record WireFormat(Type type, Codec<Object> codec) {
    /** The classes whose constant CODEC encodes such a structure, by the names that the fixtures use. */
    private static final Map<String, String> STRUCTURES = Map.ofEntries(
            Map.entry("rank status message", "mds.rank.RankStatusMessage"),
            Map.entry("subtree export record", "mds.rank.SubtreeExportRecord"),
            Map.entry("quiesce set", "mds.rank.QuiesceSet"),
            Map.entry("fs event", "mds.hook.FsEvent"),
            Map.entry("store transaction", "mon.store.StoreTransaction"),
            Map.entry("connection report", "mon.election.ConnectionReport"),
            Map.entry("replicated write", "osd.backend.ReplicatedWrite"),
            Map.entry("scrub map", "common.pg.scrub.ScrubMap"),
            Map.entry("pg log entry", "common.pg.PgLogEntry"),
            Map.entry("object info", "common.pg.ObjectInfo"),
            Map.entry("snap set", "common.pg.SnapSet"),
            Map.entry("object event", "common.event.ObjectEvent"),
            Map.entry("replicated version state", "rgw.sync.replica.ReplicatedVersionState"),
            Map.entry("gateway user", "rgw.storage.User"),
            Map.entry("gateway bucket", "rgw.storage.Bucket"),
            Map.entry("stored event", "rgw.notification.StoredEvent"),
            Map.entry("usage counts", "rgw.usage.UsageCounts"));

    /** Returns all formats of this build, by names that stay when classes are renamed. */
    static SortedMap<String, WireFormat> all() throws ReflectiveOperationException {
        SortedMap<String, WireFormat> all = new TreeMap<>();
        for (MessageType<?> message : DaemonMessages.REGISTRY.all()) {
            // The decoder is a lambda of the message's class.
            all.put(
                    "message " + message.code() + " " + message.cephName(),
                    of(message.decoder().getClass().getNestHost(), codec(message)));
        }
        for (var structure : STRUCTURES.entrySet()) {
            Class<?> type = Class.forName("io.spirula." + structure.getValue());
            all.put(structure.getKey(), of(type, FieldValues.read(type.getDeclaredField("CODEC"), null)));
        }
        all.put("object change", of(ObjectChange.class, Codec.of(WireFormat::encodeChange, WireFormat::decodeChange)));
        Class<?> calls = Class.forName("io.spirula.rgw.sync.ZoneRpc");
        for (Field constant : calls.getDeclaredFields()) {
            if (constant.getType().equals(calls)) {
                Object call = FieldValues.read(constant, null);
                Type[] types = ((ParameterizedType) constant.getGenericType()).getActualTypeArguments();
                String name = "zone " + FieldValues.read(calls.getDeclaredField("name"), call);
                all.put(name + " request", of(types[0], FieldValues.read(calls.getDeclaredField("request"), call)));
                all.put(name + " response", of(types[1], FieldValues.read(calls.getDeclaredField("response"), call)));
            }
        }
        return all;
    }

    @SuppressWarnings("unchecked") // The codec gets only values of the type.
    private static WireFormat of(Type type, Object codec) {
        return new WireFormat(type, (Codec<Object>) codec);
    }

    /** Returns a codec that writes the versions and the front like a versioned structure, whose rules they follow. */
    private static Codec<Message> codec(MessageType<?> type) {
        return Codec.of(
                (message, out) -> {
                    Payload payload = type.encode(message);
                    out.u8(payload.version()).u8(payload.compatVersion()).bytes(payload.front());
                    out.u16(payload.priority())
                            .u64(payload.tid())
                            .bytes(payload.middle())
                            .bytes(payload.data());
                },
                in -> {
                    int version = in.u8();
                    int compat = in.u8();
                    Bytes front = in.bytes();
                    return DaemonMessages.REGISTRY.decode(new Payload(
                            type.code(), version, compat, in.u16(), in.u64(), 0, front, in.bytes(), in.bytes()));
                });
    }

    private static void encodeChange(ObjectChange change, Encoder out) {
        Encoder head = new Encoder();
        Bytes data = ObjectChangeCodec.encode(List.of(change), ObjectId.MIN, head);
        out.bytes(head.toBytes()).bytes(data);
    }

    private static ObjectChange decodeChange(Decoder in) {
        return ObjectChangeCodec.decode(new Decoder(in.bytes()), ObjectId.MIN, in.bytes())
                .getFirst();
    }
}
