/**
 * The invariants: of objects as their clients see them, of the daemons after every event, and of the stores at the end.
 * Observes only.
 */
package io.spirula.simulator.check;
