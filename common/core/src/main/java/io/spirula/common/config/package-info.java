/**
 * Reads the configuration as Ceph does: ceph.conf files, command-line options and environment variables. Derives the
 * monitors' addresses from it. Source: Ceph's rados/configuration/ceph-conf and common/ConfUtils.cc.
 */
package io.spirula.common.config;
