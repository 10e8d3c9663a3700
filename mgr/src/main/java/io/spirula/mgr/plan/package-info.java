/** The records of what the hosts should run, and the pure plans that the manager and the servers derive from them. */
package io.spirula.mgr.plan;
