/**
 * Records the format of a store on RADOS, and keeps the programs of release 0.1 away from a newer one. The storage
 * driver uses this package, which must not import it.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.store.format;
