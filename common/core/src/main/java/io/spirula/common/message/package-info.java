/**
 * The base types of messages, and the parts that several messages share. The messages themselves are in the packages
 * below this one, grouped by their senders. Each is a record with its own encoding, named after Ceph's class without
 * its M ({@code MOSDOp} is {@code OsdOp}). Imports encoding, types and maps.
 */
package io.spirula.common.message;
