/** Tests Spirula's daemons with stock Ceph's programs, and Spirula's programs with stock Ceph's daemons. */
package io.spirula.it.interop;
