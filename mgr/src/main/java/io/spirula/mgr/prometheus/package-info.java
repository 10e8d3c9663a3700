/** The module {@code prometheus}, which serves the cluster's metrics with the names and labels of Ceph's module. */
package io.spirula.mgr.prometheus;
