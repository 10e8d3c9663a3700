/** The parts that the stores of all daemons share, independent of the database. Imports encoding. */
package io.spirula.common.store;
