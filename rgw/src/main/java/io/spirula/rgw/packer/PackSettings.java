package io.spirula.rgw.packer;

import io.spirula.common.config.Config;
import io.spirula.common.config.RgwConf;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.store.BlobStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The settings of packing and compaction.
 *
 * @param packBytes the most {@linkplain PackEntry#weight weight} in a pack
 * @param delay the time for which a small version waits for others to fill its pack (rgw_pack_delay)
 * @param backlogBytes the weight that may wait for one pool before small uploads wait, too (rgw_pack_max_backlog)
 * @param eraseWithin the time within which a pack with any garbage is compacted (rgw_pack_erase_within)
 * @param lease the time after which a gateway takes over work that another one has begun
 */
public record PackSettings(int packBytes, Duration delay, long backlogBytes, Duration eraseWithin, Duration lease) {
    public static final PackSettings DEFAULT = new PackSettings(
            BlobStore.PIECE_BYTES, Duration.ofSeconds(5), 128 << 20, Duration.ofDays(7), Duration.ofMinutes(1));

    public static PackSettings of(Config config) {
        return new PackSettings(
                DEFAULT.packBytes,
                config.get(RgwConf.RGW_PACK_DELAY),
                config.get(RgwConf.RGW_PACK_MAX_BACKLOG),
                config.get(RgwConf.RGW_PACK_ERASE_WITHIN),
                DEFAULT.lease);
    }

    /** Returns whether a pack with these entries is worth merging with others. */
    public boolean isSmall(List<PackEntry> entries) {
        return entries.stream().mapToInt(PackEntry::weight).sum() < packBytes / 4;
    }

    /** Divides items into runs that each fit into a pack. */
    <T> List<List<T>> inPacks(List<T> items, ToIntFunction<T> weigher) {
        List<List<T>> runs = new ArrayList<>();
        long room = -1;
        for (T item : items) {
            int weight = weigher.applyAsInt(item);
            if (weight > room) {
                runs.add(new ArrayList<>());
                room = packBytes;
            }
            runs.getLast().add(item);
            room -= weight;
        }
        return runs;
    }
}
