/** Simulated disks, databases and threads, on which the real object store runs deterministically. */
package io.spirula.osd.store.simulated;
