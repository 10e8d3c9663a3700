/** Prepares a cluster of servers for ceph-csi, which gives volumes to the pods of Kubernetes. */
package io.spirula.tools.csi;
