/**
 * Primary-copy replication: a write is applied here, sent to the acting replicas, and completed once it is durable on
 * all of them. Imports the store, the log and the PG's context; knows nothing of clients. Source of the semantics:
 * Ceph's osd/ReplicatedBackend.cc.
 */
package io.spirula.osd.backend;
