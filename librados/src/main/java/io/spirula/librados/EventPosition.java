package io.spirula.librados;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A reader's position in a pool's {@linkplain IoCtx#events change events}, the records of client writes. All events up
 * to the position have been read. Applications store its {@linkplain #toString text form} to resume after a restart.
 */
public final class EventPosition {
    /**
     * The position from which a reader gets all {@linkplain IoCtx#events change events} (records of client writes) that
     * a pool still has.
     */
    public static final EventPosition START = new EventPosition(0, new TreeMap<>());

    private final int merge;
    private final SortedMap<String, String> newest;

    /**
     * Creates a position in a pool's change events. Each PG stores its events in the omaps of RADOS objects that share
     * a locator key.
     *
     * @param merge the epoch of the pool's last PG merge at the time when the locator keys were collected; 0 if there
     *     was none
     * @param newest the omap key of the newest event that was read, by locator key; an empty string if none was read
     */
    EventPosition(int merge, SortedMap<String, String> newest) {
        this.merge = merge;
        this.newest = Collections.unmodifiableSortedMap(newest);
    }

    int merge() {
        return merge;
    }

    SortedMap<String, String> newest() {
        return newest;
    }

    /**
     * Parses a position from the text that {@link #toString} returned.
     *
     * @param text the position's text form
     * @return the position
     * @throws IllegalArgumentException if the text is malformed
     */
    public static EventPosition parse(String text) {
        String[] parts = text.split(" ", -1);
        TreeMap<String, String> newest = new TreeMap<>();
        for (int i = 1; i < parts.length; i++) {
            int colon = parts[i].indexOf(':');
            if (colon < 0) {
                throw new IllegalArgumentException("invalid event position: " + text);
            }
            newest.put(parts[i].substring(0, colon), parts[i].substring(colon + 1));
        }
        return new EventPosition(Integer.parseInt(parts[0]), newest);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder().append(merge);
        newest.forEach(
                (locator, key) -> text.append(' ').append(locator).append(':').append(key));
        return text.toString();
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof EventPosition other && merge == other.merge && newest.equals(other.newest);
    }

    @Override
    public int hashCode() {
        return newest.hashCode();
    }
}
