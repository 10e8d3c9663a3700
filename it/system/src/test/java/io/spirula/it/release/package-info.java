/** Tests with releases of upstream Ceph that are newer than the host's. */
package io.spirula.it.release;
