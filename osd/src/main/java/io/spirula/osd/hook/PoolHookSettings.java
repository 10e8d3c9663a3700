package io.spirula.osd.hook;

import java.time.Duration;
import java.util.List;

/**
 * A pool's settings for the plugins that may veto and observe its writes ({@link ObjectHook}), and for its event log, a
 * change feed that records each write.
 *
 * @param complete false if the pool names a plugin that this OSD does not have: writes are refused then
 * @param timeout the time after which a write fails if a plugin has not answered
 * @param events the number of latest writes that each PG keeps in the event log; 0 if the log is disabled
 */
public record PoolHookSettings(List<ObjectHook> hooks, boolean complete, Duration timeout, long events) {
    public static final PoolHookSettings NONE = new PoolHookSettings(List.of(), true, Duration.ZERO, 0);
}
