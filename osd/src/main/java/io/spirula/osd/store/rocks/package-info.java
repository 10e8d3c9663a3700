/** The real devices of an object store: its directory, RocksDB, threads, and the repair of damaged databases. */
package io.spirula.osd.store.rocks;
