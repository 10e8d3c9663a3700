/**
 * Client requests to a PG, from their arrival until they are answered. Source of the semantics: Ceph's
 * osd/PrimaryLogPG.cc.
 */
package io.spirula.osd.client;
