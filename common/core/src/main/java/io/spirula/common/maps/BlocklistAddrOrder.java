package io.spirula.common.maps;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.IpNetwork;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Orders addresses as Ceph's blocklist does, which compares the bytes of entity_addr_t in memory. These bytes equal the
 * encoded address without its length fields.
 */
final class BlocklistAddrOrder {
    private static final Comparator<EntityAddr> ORDER =
            Comparator.comparing(BlocklistAddrOrder::inMemory, Arrays::compareUnsigned);
    /** The offset of the address type, which follows the marker and the structure's header. */
    private static final int TYPE_AT = 7;

    private BlocklistAddrOrder() {}

    static NavigableMap<EntityAddr, Instant> none() {
        return Collections.unmodifiableNavigableMap(new TreeMap<>(ORDER));
    }

    /** Returns an unmodifiable copy of a blocklist, sorted in this order. */
    static NavigableMap<EntityAddr, Instant> sorted(Map<EntityAddr, Instant> list) {
        TreeMap<EntityAddr, Instant> sorted = new TreeMap<>(ORDER);
        sorted.putAll(list);
        return Collections.unmodifiableNavigableMap(sorted);
    }

    static NavigableMap<EntityAddr, Instant> decode(Decoder in) {
        return SortedCollections.map(in, 19, new TreeMap<>(ORDER), d -> d.get(EntityAddr.CODEC), Decoder::time);
    }

    static void encode(NavigableMap<EntityAddr, Instant> map, Encoder out) {
        out.map(map, (a, o) -> o.put(EntityAddr.CODEC, a), (t, o) -> o.time(t));
    }

    /** Returns whether an address is in a network. The nonce of a network's address is its prefix length. */
    static boolean contains(EntityAddr network, EntityAddr addr) {
        InetAddress base = network.toSocketAddress().getAddress();
        InetAddress ip = addr.toSocketAddress().getAddress();
        int bits = network.nonce();
        return bits >= 0 && bits <= 8 * base.getAddress().length && new IpNetwork(base, bits).contains(ip);
    }

    private static byte[] inMemory(EntityAddr addr) {
        Bytes encoded = EntityAddr.CODEC.toBytes(addr);
        byte[] memory = new byte[8 + 28]; // The type, the nonce, and the larger kind of socket address.
        encoded.slice(TYPE_AT, 8).copyTo(memory, 0);
        int socketAt = TYPE_AT + 12;
        encoded.slice(socketAt, encoded.size() - socketAt).copyTo(memory, 8);
        return memory;
    }
}
