package io.spirula.mon.daemon;

import io.spirula.common.types.EntityAddrs;
import java.util.List;
import java.util.function.Supplier;

/**
 * The current addresses of the monitors, for a monitor that follows its DNS name and not the monitor map.
 *
 * @param own the addresses that this monitor announces, whatever its monitor map says; none if the monitor stays where
 *     the map has it, and only follows the others
 * @param others returns the addresses at which other monitors may be now, in any order. The list may contain
 *     {@code own}, and addresses without a monitor. The monitor calls it on its reactor, so it must never block.
 */
public record FollowedAddresses(EntityAddrs own, Supplier<List<EntityAddrs>> others) {}
