/**
 * The messages between a monitor and its clients, which include other daemons: authentication, subscriptions, maps and
 * commands.
 */
package io.spirula.common.message.mon;
