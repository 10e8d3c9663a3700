/**
 * The {@code vstart} command, which runs a whole cluster on this host: one directory, and a process for each daemon.
 */
package io.spirula.tools.vstart;
