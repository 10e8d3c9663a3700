/** The parts of a call that need no client: checks of arguments, the throttle, and the way of callbacks. */
package io.spirula.librados.call;
