/** The sessions of daemons and clients with the manager. */
package io.spirula.mgr.session;
