package io.spirula.rgw.store;

/**
 * The kinds of entries in a table. Entries of one kind are stored together, in the order of their rows, so that a scan
 * of one kind reads nothing else. The codes are part of the stored format.
 */
public enum TableSection {
    /** The current version of each object; the row is the object's key. */
    CURRENT('c'),
    /** The older versions of an object, newest first. */
    VERSION('v'),
    /** Data that belongs to a version and is too long for lists: small bodies, and the segments of large objects. */
    BODY('b'),
    /** Multipart uploads in progress. */
    UPLOAD('u'),
    /** The parts of multipart uploads. */
    PART('p'),
    /** Blobs that no object refers to (yet), with the time from which they may be removed. */
    GARBAGE('g'),
    /** The removals of versions, by their id, which other zones must not undo. */
    REMOVED('r'),
    /** The changes of versions that have not arrived in other zones yet. */
    PENDING('q'),
    /** Users, by their id. */
    USER('U'),
    /** Other names of users: access keys and e-mail addresses. */
    USER_ALIAS('A'),
    /** Buckets, by their name. */
    BUCKET('B'),
    /** The buckets of each user. */
    OWNED_BUCKET('O'),
    /** Settings of the whole gateway, such as roles, groups and topics, by kind and name. */
    SETTING('S'),
    /** The log of changes, and records of usage. */
    LOG('L');

    private final byte code;

    TableSection(char code) {
        this.code = (byte) code;
    }

    /** Returns the byte that stands for this section in stored keys. */
    public byte code() {
        return code;
    }
}
