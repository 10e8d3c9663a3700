package io.spirula.rgw.storage;

/** The states of a bucket's versioning, which keeps old versions of objects. */
public enum Versioning {
    /** Versioning was never enabled: each key has one version, "null". */
    OFF,
    /** Each write adds a version. */
    ENABLED,
    /** Writes replace the version "null" and keep the others. */
    SUSPENDED
}
