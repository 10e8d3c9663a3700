/**
 * The client of a Ceph cluster: {@link io.spirula.librados.Rados} connects, and {@link io.spirula.librados.IoCtx} reads
 * and writes one pool's objects. Imports common only.
 *
 * <p><b>Arguments</b> are checked at the call, also if it returns a future. Null causes a NullPointerException. A
 * negative offset, length, size, count or duration causes an IllegalArgumentException. A duration above ten years
 * counts as ten years.
 *
 * <p><b>Giving up</b> has one rule, for {@code cancel} and {@code orTimeout} on a returned future, an interrupt of a
 * blocking call, and {@link io.spirula.librados.Rados#close}. Nothing more is sent for the call, it leaves the
 * throttle, and a watch or lock that arrives later is released. {@code RadosException.of(error).mayHaveWritten()} tells
 * whether the call may have been executed. A call of several steps, such as an upload or the taking of a lock, first
 * finishes those that it has sent, so that it can undo them. Cancelling a dependent future, such as that of
 * {@code thenApply}, has no effect on the call.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.librados;
