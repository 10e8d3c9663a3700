/** The object store that keeps data in extents of a device, and metadata in a key-value database. */
package io.spirula.osd.store.extent;
