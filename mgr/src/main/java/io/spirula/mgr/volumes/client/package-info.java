/** A client of CephFS that works on metadata only, and the manager's subvolumes on top of it. */
package io.spirula.mgr.volumes.client;
