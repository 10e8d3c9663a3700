/** Executes the examples and commands of the documentation. */
package io.spirula.it.guide;
