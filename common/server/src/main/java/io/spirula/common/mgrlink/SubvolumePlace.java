package io.spirula.common.mgrlink;

/** The directory of a subvolume's files, and the pool and namespace of their objects. */
public record SubvolumePlace(String path, String pool, String namespace) {}
