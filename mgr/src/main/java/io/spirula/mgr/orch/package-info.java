/** The orchestrator, which holds what is wanted of the hosts, and moves the cluster towards that. Ceph: cephadm. */
package io.spirula.mgr.orch;
