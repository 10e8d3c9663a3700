/**
 * Tracks the requests of a daemon: the events of current requests with their times, a history of slow ones, and the
 * lists that commands print. Imports commands, configuration and clocks.
 */
package io.spirula.common.optracker;
