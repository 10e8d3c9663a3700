/**
 * Removes rbd images and takes their mirror snapshots, by the same steps and locks as librbd. The code is a client of
 * the cluster with threads of its own.
 */
package io.spirula.mgr.rbd.client;
