/**
 * The manager's access to the monitor that runs in the same process: the committed cluster state, requests for changes,
 * and the modules' values in the config-key store.
 */
package io.spirula.mgr.cluster;
