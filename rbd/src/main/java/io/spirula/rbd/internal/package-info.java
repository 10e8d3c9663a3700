/**
 * The formats and protocols of rbd images, which the public API and the manager share. Nothing here is part of that
 * API.
 *
 * <p>Methods that return futures never block, and continue on the client's reactor. All others may block, but only
 * inside librados and without holding a monitor, so that the simulator can run them. Errors are RadosExceptions.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rbd.internal;
