/** The parts of a call that need no client: checks, limits, interrupts, and the delivery of callbacks. */
package io.spirula.librados.call;
