/** The cluster maps as JSON and as text, in the layouts of Ceph's commands. */
package io.spirula.common.maps.dump;
