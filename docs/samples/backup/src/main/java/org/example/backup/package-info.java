/** Incremental backups of a disk image. */
package org.example.backup;
