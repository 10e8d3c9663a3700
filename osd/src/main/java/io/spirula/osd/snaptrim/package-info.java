/** Snap trimming: deletes the clones of removed snapshots in the background. */
package io.spirula.osd.snaptrim;
