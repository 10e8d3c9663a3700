/** The shared instances of Jackson, and the printer for Ceph's layouts of JSON. */
@org.jspecify.annotations.NullMarked
package io.spirula.common.json;
