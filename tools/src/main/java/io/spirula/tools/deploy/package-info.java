/**
 * The {@code spirula} command. Its jobs give the manager an order, and show the progress, so they go on if the command
 * ends. Only the start of a new host's server and the installation of a package use ssh.
 */
package io.spirula.tools.deploy;
