/** A metadata-only CephFS client, and the manager's subvolume operations that are built on it. */
package io.spirula.mgr.volumes.client;
