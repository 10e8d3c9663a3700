/**
 * Packs: blobs that hold the bodies of many small versions of one bucket. This package has their format and what
 * requests need of them. It treats versions as opaque bytes, and must not import {@code io.spirula.rgw.storage}. The
 * background work is in {@code io.spirula.rgw.packer}.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.pack;
