/**
 * The statistics of the whole cluster: the filter of the OSDs' reports, the sums that the manager computes from them,
 * and their output in {@code ceph -s} and {@code ceph df}.
 */
package io.spirula.common.clusterstats;
