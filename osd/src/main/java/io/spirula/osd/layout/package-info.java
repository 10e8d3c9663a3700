/**
 * The layout of an object's data on the OSDs of a PG: as replicas, or as the shards of an erasure code. Independent of
 * stores, logs and peering.
 */
package io.spirula.osd.layout;
