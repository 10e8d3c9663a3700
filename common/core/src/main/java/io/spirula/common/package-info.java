/** The code that all daemons and clients share. Depends on no other module than crush. */
package io.spirula.common;
