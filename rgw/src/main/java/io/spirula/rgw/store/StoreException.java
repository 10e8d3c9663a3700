package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;

/** A storage driver's failure, such as a cluster that does not answer or a full disk. */
public class StoreException extends RuntimeException {
    public StoreException(String message) {
        super(message);
    }

    public StoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /** A table or a blob does not exist. */
    public static final class TableOrBlobNotFound extends StoreException {
        public TableOrBlobNotFound(String message) {
            super(message);
        }
    }

    /** Stored data that must exist is lost or cannot be read, such as a shard of a table. Retrying does not help. */
    public static final class Damaged extends StoreException {
        private final byte[] row;

        public Damaged(String message) {
            this(message, Bytes.EMPTY);
        }

        public Damaged(String message, Bytes row) {
            super(message);
            this.row = row.toArray();
        }

        /** Returns a row of the damaged shard. It is empty for a table's first shard, and for other data. */
        public Bytes row() {
            return Bytes.wrap(row);
        }
    }

    /** A write was rejected because its table is sealed (closed to new values) before its removal. */
    public static final class TableSealed extends StoreException {
        public TableSealed(String message) {
            super(message);
        }
    }

    /** Another process uses the store. */
    public static final class LockedByOtherProcess extends StoreException {
        public LockedByOtherProcess(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The pool of a storage class does not exist. */
    public static final class MissingPool extends StoreException {
        public MissingPool(String name) {
            super("the pool '" + name + "' does not exist");
        }
    }

    /** A pool has too few OSDs for a call, or is closed to writes. A write may have taken effect nevertheless. */
    public static final class Unavailable extends StoreException {
        public Unavailable(String message) {
            super(message);
        }
    }

    /** The store has no space left, or the user's or the pool's quota is used up. */
    public static final class Full extends StoreException {
        public Full(String message) {
            super(message);
        }
    }
}
