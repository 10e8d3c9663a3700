/** The first steps of a cluster and of an OSD, for the server, the ssh commands, {@code vstart} and tests. */
package io.spirula.host.setup;
