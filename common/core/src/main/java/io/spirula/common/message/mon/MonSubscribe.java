package io.spirula.common.message.mon;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.message.Payload;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Subscribes to maps from a given version on, either for one update or for the whole session. Ceph: MMonSubscribe. */
public record MonSubscribe(Map<String, Item> what, String hostname) implements Message {
    public static final MessageType<MonSubscribe> TYPE =
            new MessageType<>(15, "MMonSubscribe", 3, 1, MonSubscribe::encode, MonSubscribe::decode);

    /**
     * The first requested version of a map, and whether the subscription ends after one update. Ceph:
     * ceph_mon_subscribe_item.
     */
    public record Item(long start, boolean onetime) {
        public static final Codec<Item> CODEC = Codec.of(
                (i, out) -> out.u64(i.start).u8(i.onetime ? 1 : 0), in -> new Item(in.u64(), (in.u8() & 1) != 0));
    }

    public MonSubscribe {
        what = Collections.unmodifiableMap(new LinkedHashMap<>(what));
    }

    private void encode(Payload.PayloadEncoder out) {
        out.map(what, (k, o) -> o.string(k), (v, o) -> o.put(Item.CODEC, v)).string(hostname);
    }

    private static MonSubscribe decode(Payload.PayloadDecoder in) {
        return new MonSubscribe(in.map(Decoder::string, d -> d.get(Item.CODEC)), in.version() >= 3 ? in.string() : "");
    }
}
