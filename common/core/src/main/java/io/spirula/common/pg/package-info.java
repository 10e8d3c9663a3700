/**
 * The state of placement groups and their objects, as values with Ceph's encodings: infos, logs, missing sets,
 * statistics and object metadata. The logic of peering and recovery is in the osd module. Source of the semantics:
 * osd/osd_types.h. Imports encoding, types and maps.
 */
package io.spirula.common.pg;
