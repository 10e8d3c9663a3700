/** The parts that all daemons and clients share. Imports no other module than crush. */
package io.spirula.common;
