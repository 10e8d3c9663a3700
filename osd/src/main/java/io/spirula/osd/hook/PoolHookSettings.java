package io.spirula.osd.hook;

import java.time.Duration;
import java.util.List;

/**
 * A pool's settings for write hooks ({@link ObjectHook}) and for its event log.
 *
 * @param complete false if the pool names a hook that this OSD does not have: writes are refused then
 * @param timeout the time after which a write without a hook's answer fails
 * @param events the number of latest writes whose events a placement group keeps; 0 if the pool has no events
 */
public record PoolHookSettings(List<ObjectHook> hooks, boolean complete, Duration timeout, long events) {
    public static final PoolHookSettings NONE = new PoolHookSettings(List.of(), true, Duration.ZERO, 0);
}
