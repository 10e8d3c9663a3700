package io.spirula.librados;

import io.spirula.common.event.ObjectEvent;
import java.util.List;

/**
 * One page of a pool's change events, which record client writes.
 *
 * @param events the events; those of one object are in the order of its writes
 * @param next the position after these events
 * @param isGap whether the reader has missed earlier events, because the pool trimmed them at its retention limit
 */
public record EventPage(List<ObjectEvent> events, EventPosition next, boolean isGap) {}
