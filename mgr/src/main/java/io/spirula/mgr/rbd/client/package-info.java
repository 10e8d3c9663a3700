/**
 * Removes rbd images and takes their mirror snapshots, by the same steps and locks as librbd. This code uses librados
 * like any other client, and runs on its own threads.
 */
package io.spirula.mgr.rbd.client;
