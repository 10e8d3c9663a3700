/**
 * Runs the manager's tasks and mirror snapshots with the rbd library. This code uses librados like any other client,
 * and runs on its own threads.
 */
package io.spirula.mgr.rbd.client;
