package io.spirula.librados;

/**
 * The space usage of the cluster, in KiB.
 *
 * @param totalKib the raw capacity of all OSDs
 * @param usedKib the raw space in use, with all copies
 * @param availableKib the raw space that is free
 * @param objects the number of objects, without their copies
 */
public record ClusterStat(long totalKib, long usedKib, long availableKib, long objects) {}
