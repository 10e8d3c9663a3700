/**
 * The write events of pools: the records that OSDs keep of clients' writes, and the objects that store them. Upstream
 * Ceph has no such feature. Imports encoding, types and maps.
 */
package io.spirula.common.event;
