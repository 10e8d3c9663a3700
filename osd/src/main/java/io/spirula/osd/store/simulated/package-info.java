/**
 * Simulated disks, databases and threads, on which the real object store runs deterministically. Only tests and the
 * simulator may use them: they are not in the OSD's jar, but in one with the classifier {@code simulated}.
 */
package io.spirula.osd.store.simulated;
