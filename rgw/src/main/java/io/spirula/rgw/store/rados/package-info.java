/**
 * The storage driver on RADOS. The entries of a table are in the omaps of its shards, which are RADOS objects with one
 * range of rows each; the pieces of blobs are RADOS objects. A change of one row is one write operation on one object.
 * It works on any cluster of Ceph 16 or newer, because it needs no object class.
 *
 * <p>A shard's omap contains its {@link io.spirula.rgw.store.rados.omap.ShardState}, which names the next shard. So the
 * shards of a table form a list that begins with an object of a fixed name. The first shard also lists all others, to
 * find them quickly; this shard directory is part of the {@linkplain io.spirula.rgw.store.rados.summary summary}, and
 * may be stale.
 *
 * <p>A shard that has grown too large or too busy is split ({@link io.spirula.rgw.store.rados.ShardSplit}), and two
 * neighbours that have become small are merged ({@link io.spirula.rgw.store.rados.ShardMerge}). Both consist of
 * conditional writes of one object each, and the state of a shard says how far it is. So no lock is needed, and a
 * gateway that finds a split or merge that another one has abandoned finishes it or rolls it back.
 *
 * <p>A missing shard that its predecessor still links to is lost, and access to its rows fails. Each shard records its
 * first row, so that a listing of the pool finds the shards behind it ({@link io.spirula.rgw.store.rados.ShardSearch}).
 * A repair replaces the lost shard ({@link io.spirula.rgw.store.rados.ShardRebuild}).
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.store.rados;
