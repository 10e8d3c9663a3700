/** The manager map: the active manager, its standbys and their modules. */
package io.spirula.common.maps.mgr;
