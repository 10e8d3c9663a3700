/**
 * Passes the console's requests from any server on to the active manager, so that a load balancer can choose any
 * server. It imports nothing of the manager or the server.
 */
package io.spirula.console.forward;
