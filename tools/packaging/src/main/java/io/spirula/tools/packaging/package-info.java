/**
 * Assembles the distribution at build time: scripts, jars, native libraries, AOT caches and packages. None of these
 * classes is shipped.
 */
package io.spirula.tools.packaging;
