/**
 * Writes output in Ceph's formats: JSON in both layouts, text tables, numbers, sizes and times. Imports no other
 * package of this project.
 */
package io.spirula.common.format;
