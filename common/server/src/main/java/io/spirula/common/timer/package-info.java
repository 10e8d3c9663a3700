/** Timers for the delayed and periodic work of a daemon's reactor. */
package io.spirula.common.timer;
