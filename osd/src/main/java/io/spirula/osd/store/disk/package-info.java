/** Files and devices that a store reads and writes in whole blocks, and the threads that wait for them. */
package io.spirula.osd.store.disk;
