/**
 * The monitor client, which daemons and clients share: the hunt for a monitor, the session with it, subscriptions,
 * commands and the renewal of tickets. Performs no I/O itself: a reactor, a messenger and a dispatcher drive it.
 * Imports config, env, types, maps, message, msgr and auth. Source: Ceph's mon/MonClient.cc, dev/mon-bootstrap.
 */
package io.spirula.common.monclient;
