/** The maps of the file systems (CephFS) and of their metadata servers. */
package io.spirula.common.maps.fs;
