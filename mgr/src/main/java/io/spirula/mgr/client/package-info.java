/** Blocking requests to a cluster, for the modules' clients and for tools. */
package io.spirula.mgr.client;
