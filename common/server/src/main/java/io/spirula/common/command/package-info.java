/**
 * Parses and runs commands. The declarations of commands provide the descriptions for tools, the checks of arguments
 * and the required permissions. Handlers are registered by the services. Imports types, encoding, format and Jackson.
 */
package io.spirula.common.command;
