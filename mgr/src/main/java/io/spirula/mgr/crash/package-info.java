/** The module {@code crash}, which keeps the reports of crashed daemons. */
package io.spirula.mgr.crash;
