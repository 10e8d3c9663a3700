/**
 * The events of pools: what OSDs record about clients' writes, and where clients find it. Stock Ceph has nothing like
 * it. Imports encoding, types and maps.
 */
package io.spirula.common.event;
