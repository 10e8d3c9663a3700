package io.spirula.librados.admin;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The space of a cluster and of its pools, as the OSDs reported it some seconds ago. Ceph: {@code ceph df}.
 *
 * @param totalBytes the raw capacity of all OSDs
 * @param usedBytes the raw space in use, with all copies and metadata
 * @param availableBytes the raw space that is free
 * @param pools the usage by pool name; a new pool may be missing
 */
public record Usage(long totalBytes, long usedBytes, long availableBytes, Map<String, OfPool> pools) {
    /**
     * The space of one pool.
     *
     * @param objects the number of its objects
     * @param storedBytes the data that clients have stored, without copies
     * @param usedBytes the raw space that this takes
     * @param availableBytes the data that clients can add before the first of its OSDs is full, whatever its quota
     */
    public record OfPool(long objects, long storedBytes, long usedBytes, long availableBytes) {
        static OfPool decode(JsonValue json) {
            return new OfPool(
                    json.number("objects"), json.number("stored"), json.number("bytes_used"), json.number("max_avail"));
        }
    }

    static Usage decode(JsonValue json) {
        Map<String, OfPool> pools = new TreeMap<>();
        json.list("pools").forEach(pool -> pools.put(pool.text("name"), OfPool.decode(pool.get("stats"))));
        JsonValue raw = json.get("stats");
        return new Usage(
                raw.number("total_bytes"),
                raw.number("total_used_raw_bytes"),
                raw.number("total_avail_bytes"),
                Collections.unmodifiableMap(pools));
    }
}
