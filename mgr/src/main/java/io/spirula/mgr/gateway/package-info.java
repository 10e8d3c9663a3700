/** Remembers the S3 gateways of the cluster, and watches them, their certificates and their replication. */
package io.spirula.mgr.gateway;
