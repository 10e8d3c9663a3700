/**
 * Ceph's binary encoding: little-endian integers, length-prefixed strings, versioned structures. This package provides
 * the primitives; each structure has its own codec in the package that it belongs to. Source: Ceph's dev/encoding and
 * dev/network-encoding.
 */
package io.spirula.common.encoding;
