package io.spirula.librados;

import java.time.Instant;

/**
 * An object's size in bytes, and the time of its last write.
 *
 * @param size the size in bytes
 * @param modified the time by the writer's clock
 */
public record ObjectStat(long size, Instant modified) {}
