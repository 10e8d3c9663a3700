/** Omap tables in the metadata pool, with a write-ahead journal. This package knows nothing of files or clients. */
package io.spirula.mds.store;
