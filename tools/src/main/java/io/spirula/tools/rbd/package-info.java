/**
 * Removes rbd images for the manager's tasks, by the same steps and locks as librbd. The code runs in a monitor's
 * process, as a client of the cluster with threads of its own.
 */
package io.spirula.tools.rbd;
