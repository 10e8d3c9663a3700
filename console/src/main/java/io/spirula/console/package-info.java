/** The web console, which the manager and the standalone gateway serve. */
package io.spirula.console;
