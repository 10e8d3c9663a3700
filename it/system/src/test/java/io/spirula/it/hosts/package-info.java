/** Clusters on several hosts with systemd, which run the Debian package. */
package io.spirula.it.hosts;
