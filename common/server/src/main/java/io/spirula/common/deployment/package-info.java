/** The records of how daemons were started, and of hosts in maintenance. Daemons, servers and tools share them. */
package io.spirula.common.deployment;
