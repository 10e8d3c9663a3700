/**
 * The manager's view of its monitor: the committed state, the changes that the manager asks for, and the modules'
 * values in the config-key store.
 */
package io.spirula.mgr.cluster;
