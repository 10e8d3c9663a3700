/**
 * Parses and runs commands, and formats their answers. The declarations of commands provide the descriptions for tools,
 * the checks of arguments and the required permissions. Handlers are registered by the services. Imports no maps and no
 * messages.
 */
package io.spirula.common.command;
