/**
 * The accounts of the management API: users, their roles and passwords, and the tokens of their sessions. All state is
 * in the monitors' configuration store under Ceph's keys, so accounts of Ceph's dashboard keep working.
 */
package io.spirula.mgr.dashboard.account;
