/** The monitor map: the monitors with their addresses, ranks and features. */
package io.spirula.common.maps.mon;
