package io.spirula.mon.osdmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Stores the current expiry times of blocklist entries outside the OSD map. When an entry is added again with another
 * expiry time, the OSD map keeps the first time. The map cannot simply be updated, because clients apply incrementals
 * themselves and verify the resulting encoding.
 */
public final class BlocklistExpiryTimes {
    private static final String PREFIX = "osd_blocklist_end";
    private final KeyValueStore store;
    private final Map<String, Instant> pending = new TreeMap<>();

    BlocklistExpiryTimes(KeyValueStore store) {
        this.store = store;
    }

    /**
     * Returns the expiry time of a blocklist entry: the separately stored one, or else {@code mapped}, the time in the
     * OSD map.
     */
    public Instant of(EntityAddr addr, Instant mapped) {
        Bytes stored = store.get(PREFIX, addr.toString());
        return pending.getOrDefault(addr.toString(), stored == null ? mapped : new Decoder(stored).time());
    }

    /** Records the expiry time of a blocklist entry that the pending OSD map adds. */
    public void set(EntityAddr addr, Instant end) {
        pending.put(addr.toString(), end);
    }

    void createPending() {
        pending.clear();
    }

    void encodePending(StoreTransaction transaction, OsdMap before, OsdMap next) {
        pending.forEach((addr, end) ->
                transaction.put(PREFIX, addr, new Encoder().time(end).toBytes()));
        Stream.of(before.blocklist(), before.rangeBlocklist())
                .flatMap(entries -> entries.keySet().stream())
                .filter(addr -> !next.blocklist().containsKey(addr)
                        && !next.rangeBlocklist().containsKey(addr))
                .forEach(addr -> transaction.erase(PREFIX, addr.toString()));
    }
}
