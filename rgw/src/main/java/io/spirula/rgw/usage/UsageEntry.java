package io.spirula.rgw.usage;

import java.time.Instant;
import java.util.SortedMap;

/**
 * The traffic of one hour in one bucket.
 *
 * @param user the bucket's owner, or the sender of requests that concern no bucket
 * @param bucket the bucket's name; empty for requests that concern none, and a hyphen for missing ones
 * @param hour the beginning of the hour
 * @param categories the traffic by the kind of request, such as get_obj
 */
public record UsageEntry(String user, String bucket, Instant hour, SortedMap<String, UsageCounts> categories) {}
