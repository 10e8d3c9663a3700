/** The registry of all messages, for daemons. */
package io.spirula.common.msgr.registry;
