/** The commit path of the object store: the journal, its replay, and the write-back of deferred writes. */
package io.spirula.osd.store.journal;
