/** The coherence of clients' caches: capabilities, dentry leases, snap realms, file locks and quiesce locks. */
package io.spirula.mds.caps;
