/** Measures how evenly an OSD map distributes placement groups and their primaries over the OSDs. */
package io.spirula.common.maps.balance;
