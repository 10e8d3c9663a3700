/**
 * The cluster maps and their parts: monitor map, OSD map, manager map and pools. They are immutable values with
 * encodings.
 */
package io.spirula.common.maps;
