/**
 * Capabilities: the permissions of a key's holder at monitors, OSDs, managers and metadata servers. Parses their texts,
 * expands their profiles and decides whether an operation is permitted. Has no access to keys or sessions. Source:
 * Ceph's mon/MonCap, osd/OSDCap, mgr/MgrCap, mds/MDSAuthCaps.
 */
package io.spirula.common.auth.caps;
