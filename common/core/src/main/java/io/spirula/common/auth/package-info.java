/**
 * Authentication by the methods {@code none} and cephx: the client's side, the services' side, and the monitors' key
 * server. Source: Ceph's dev/cephx_protocol and auth/.
 */
package io.spirula.common.auth;
