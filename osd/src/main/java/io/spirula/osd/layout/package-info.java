/**
 * The distribution of an object's data over the members of a placement group: as copies, or as the shards of an erasure
 * code. Knows nothing of stores, logs or peering.
 */
package io.spirula.osd.layout;
