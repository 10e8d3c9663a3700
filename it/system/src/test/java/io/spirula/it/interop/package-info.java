/** Tests Spirula's daemons with upstream Ceph's programs, and Spirula's programs with upstream Ceph's daemons. */
package io.spirula.it.interop;
