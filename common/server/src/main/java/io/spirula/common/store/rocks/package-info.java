/** The resources that the RocksDB databases of one process share. */
package io.spirula.common.store.rocks;
