/** The way of transactions to the disk: the journal, its replay, and the write-back of small writes. */
package io.spirula.osd.store.journal;
