package io.spirula.librados.objecter;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.message.mon.OsdMapMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes an MOSDMap message into the sequence of OSD maps that follow the client's current one. Ceph: the first half
 * of Objecter::handle_osd_map.
 */
final class OsdMapMessageDecoder {
    /**
     * The OSD maps decoded from one MOSDMap message.
     *
     * @param maps the next maps, in order
     * @param skipped whether epochs are missing before the first of them, so that intervals may have passed unseen
     * @param gap whether maps are missing that must be requested
     * @param needsFullMap whether an incremental did not reproduce the monitors' map, so that the full map must be
     *     requested
     */
    record DecodedMaps(List<OsdMap> maps, boolean skipped, boolean gap, boolean needsFullMap) {}

    private OsdMapMessageDecoder() {}

    /**
     * Returns the OSD maps in a message that follow {@code current}, applying incrementals where possible.
     *
     * @throws MalformedInput if a full map cannot be decoded
     */
    static DecodedMaps read(OsdMapMessage message, @Nullable OsdMap current) {
        if (current == null) {
            Bytes newest = message.fulls().get(message.newest());
            List<OsdMap> first = newest == null ? List.of() : List.of(OsdMap.CODEC.fromBytes(newest));
            return new DecodedMaps(first, false, newest == null, false);
        }
        List<OsdMap> maps = new ArrayList<>();
        boolean skipped = false;
        boolean gap = false;
        OsdMap last = current;
        TreeMap<Integer, Bytes> fulls = new TreeMap<>(message.fulls());
        int newest = newestIn(message);
        for (int epoch = current.epoch() + 1; epoch <= newest; epoch++) {
            Bytes increment = last.epoch() == epoch - 1 ? message.incrementals().get(epoch) : null;
            Bytes full = message.fulls().get(epoch);
            Integer nextFull = fulls.higherKey(epoch);
            if (increment != null) {
                OsdMap next = after(last, increment);
                if (next == null) {
                    return new DecodedMaps(maps, skipped, false, true);
                }
                last = next;
            } else if (full != null) {
                last = OsdMap.CODEC.fromBytes(full);
            } else if (nextFull != null) { // requested because an incremental could not be applied
                skipped = true;
                epoch = nextFull - 1;
                continue;
            } else if (epoch >= message.oldest()) {
                gap = true;
                break;
            } else { // no monitor has it any more
                skipped = true;
                epoch = message.oldest() - 1;
                continue;
            }
            maps.add(last);
        }
        return new DecodedMaps(maps, skipped, gap, false);
    }

    /**
     * Applies an encoded incremental to an OSD map. Returns null if it is malformed or does not reproduce the monitors'
     * map, so that the full map is needed.
     */
    private static @Nullable OsdMap after(OsdMap last, Bytes increment) {
        try {
            OsdMapIncremental change = OsdMapIncremental.CODEC.fromBytes(increment);
            OsdMap next = last.apply(change);
            return change.leadsTo(next) ? next : null;
        } catch (MalformedInput e) {
            return null; // If the full map is malformed too, its error is reported.
        }
    }

    private static int newestIn(OsdMapMessage message) {
        return Stream.concat(message.incrementals().keySet().stream(), message.fulls().keySet().stream())
                .reduce(0, Math::max);
    }
}
