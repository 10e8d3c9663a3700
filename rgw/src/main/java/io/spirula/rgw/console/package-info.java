/**
 * The web console of a gateway: its logins and sessions. Everything else goes through the gateway's public APIs with
 * the user's own credentials, so this package grants no rights of its own.
 */
package io.spirula.rgw.console;
