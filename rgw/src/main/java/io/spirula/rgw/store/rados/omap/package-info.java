/** The stored format of a table's shards, and the operations on one shard. This package must not import librados. */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.store.rados.omap;
