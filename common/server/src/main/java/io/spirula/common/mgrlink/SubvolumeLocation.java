package io.spirula.common.mgrlink;

/** The location of a CephFS subvolume: its directory, and the RADOS pool and namespace of its file data. */
public record SubvolumeLocation(String path, String pool, String namespace) {}
