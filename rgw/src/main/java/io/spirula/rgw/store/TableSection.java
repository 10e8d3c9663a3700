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
    /** The RADOS driver's references to overflow segments, which hold further entries of {@link #VERSION}. */
    SEGMENT('o'),
    /** The RADOS driver's state of a row with overflow segments. */
    SEGMENT_STATE('x'),
    /** The sort keys of imported versions, by the ids that these have kept. Other versions' ids are their sort keys. */
    VERSION_ID('i'),
    /**
     * Per-version data that is too large for bucket listings: the inline data of small objects, and the part lists of
     * multipart objects.
     */
    BODY('b'),
    /** The marks of the versions whose last change is not in the journal yet. Messages contain this older name. */
    PACK_NOTE('n'),
    /** The packs that await a check or a compaction. Their rows sort after all keys of objects. */
    PACK_QUEUE('k'),
    /** Multipart uploads in progress. */
    UPLOAD('u'),
    /** The parts of multipart uploads. */
    PART('p'),
    /**
     * Garbage collection entries: blobs that no object refers to (yet), or whose uploads must not commit, with the time
     * from which they may be removed.
     */
    GARBAGE('g'),
    /** Blobs that the rebuild of a bucket index has found but not restored, by blob id. They await a decision. */
    DOUBTFUL('f'),
    /** Leftovers of uploads that a gateway of release 0.2 did not finish. */
    UPLOAD_CLAIM('w'),

    /** The ranges of blob ids that uploads may be using. */
    RESERVATION('R'),

    /** The attributes of a blob, in a driver that cannot keep them with its data. */
    ATTRIBUTES('a'),
    /** Multisite tombstones of deleted versions, by version id. They keep other zones from bringing a version back. */
    REMOVED('r'),
    /** The sync log: changes of versions that other zones or a replication target have not acknowledged yet. */
    PENDING('q'),
    /** The records of the copies that a replication target has, by the sort keys of their versions. */
    COPY('t'),
    /** The latest change of each row of the root table, for the {@link MetadataCopy}. */
    LAST_CHANGE('J'),
    /** Users, by their id. */
    USER('U'),
    /** The secondary index of users, for example by access key and e-mail address. */
    USER_ALIAS('A'),
    /** Buckets, by their name. */
    BUCKET('B'),
    /** The buckets of each user. */
    OWNED_BUCKET('O'),
    /** Settings of the whole gateway, such as roles, IAM groups and topics, by kind and name. */
    SETTING('S'),
    /** The bucket's {@code ObjectChangeLog} records, such as undelivered events, and the usage log. */
    LOG('L');

    private final byte code;

    TableSection(char code) {
        this.code = (byte) code;
    }

    /** Returns the byte that stands for this section in stored keys. */
    public byte code() {
        return code;
    }

    /** Returns whether most shards of a table usually have no entry of this kind: see {@link Table#scanSparse}. */
    public boolean isSparse() {
        return switch (this) {
            case PACK_NOTE, UPLOAD, PART, GARBAGE, PENDING, LOG -> true;
            default -> false;
        };
    }
}
