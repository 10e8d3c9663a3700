/**
 * The parts that all daemons' programs share: command-line options, error messages and exit codes, signals, and the
 * choice of addresses. Only the {@code daemon} packages of the modules use this package.
 */
package io.spirula.common.daemon;
