/** Runs several daemons in one process: starts, restarts and stops each singly, and divides the memory. */
package io.spirula.host.daemon;
