package io.spirula.rgw.checksum;

/** The way in which the checksum of a multipart upload is computed. */
public enum ChecksumType {
    /** The checksum of the parts' checksums. */
    COMPOSITE,
    /** The checksum of the object's bytes. */
    FULL_OBJECT
}
