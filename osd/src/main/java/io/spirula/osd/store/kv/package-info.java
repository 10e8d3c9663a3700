/** The key-value database of an object store: its interface, write batches, omap pages, and reads that do not wait. */
package io.spirula.osd.store.kv;
