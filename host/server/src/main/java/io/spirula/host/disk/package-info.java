/** The directories that {@code spirula server} gets, and its files in them. */
package io.spirula.host.disk;
