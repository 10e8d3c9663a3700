/** The allocation of the data device's blocks, and the stored counts of the references to them. */
package io.spirula.osd.store.space;
