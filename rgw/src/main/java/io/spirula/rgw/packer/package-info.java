/**
 * Moves small versions from bucket indexes to packs, and from sparse packs to new ones. Any number of gateways may do
 * so at once, and may pause or die at any step. Leases only avoid double work; safety rests on these rules:
 *
 * <ol>
 *   <li>A pack is in its bucket's queue before it is written, and durable before the index refers to it.
 *   <li>A version never returns to a location that it has left.
 *   <li>An interrupted move is completed, never undone. So the late commit of a paused gateway fails.
 *   <li>A pack is compacted or removed only after its own move is complete.
 *   <li>A slot is given up only when the bucket's journal has the change that has left it.
 * </ol>
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.packer;
