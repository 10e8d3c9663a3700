/** The commands about the whole cluster: {@code ceph status}, {@code df}, {@code report}, {@code versions}. */
package io.spirula.mon.status;
