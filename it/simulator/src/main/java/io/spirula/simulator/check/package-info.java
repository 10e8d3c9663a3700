/**
 * The simulator's invariant checkers: for the replies that clients see, for the daemons after every event, and for the
 * stores at the end of a run. They do not change the cluster.
 */
package io.spirula.simulator.check;
