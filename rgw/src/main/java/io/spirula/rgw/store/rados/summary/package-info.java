/**
 * The summary of a table with several shards, which its first shard stores. It answers three questions with one read:
 * which shard has a row, what the counters add up to, and which shards have entries of a sparse section.
 *
 * <p>The summary has a record for each shard, and the ranges of the records cover all rows without overlapping. A
 * gateway that has written to shards reads them about a second later, and replaces their records. Records hold absolute
 * values, so any gateway may refresh any record at any time.
 *
 * <p>A gateway with unpublished writes has a registration in the summary. If that expires, a sweep refreshes all
 * records. No write waits for the registration, so a crash can precede it. A slow scrub therefore refreshes the records
 * all the time.
 *
 * <p>Listings of multipart uploads must be exact. So a row is announced before it gets an upload, and the announcement
 * stays until the record of its shard has been refreshed.
 *
 * <p>A table of release 0.1 has no summary, or an incomplete one. A summary is therefore used for more than routing
 * only after its first sweep.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.store.rados.summary;
