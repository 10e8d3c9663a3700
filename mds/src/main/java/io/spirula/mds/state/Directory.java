package io.spirula.mds.state;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.pool.ObjectHash;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.mds.store.OmapTable;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All entries of a directory, in the order in which clients expect a listing: by the hash of the name, then by name.
 */
public final class Directory {
    private static final int HASH_BYTES = 3;

    /**
     * A dentry: the inode that a name refers to now, and the inodes that it referred to in snapshots.
     *
     * @param ino the current inode, or 0 if only snapshots have the name
     */
    public record Entry(long ino, OldInodeOrDentryVersions history) {
        /** Returns the inode in a snapshot or in {@link InodeStat#HEAD}, or 0. */
        public long at(long snapshot) {
            if (snapshot == InodeStat.HEAD || snapshot >= history.first()) {
                return ino;
            }
            OldInodeOrDentryVersions.OldInodeOrDentry old = history.at(snapshot);
            return old == null ? 0 : OmapTable.number(old.value());
        }

        Bytes encode() {
            return new Encoder(32)
                    .struct(1, 1, out -> history.encode(out.u64(ino)))
                    .toBytes();
        }

        static Entry decode(Bytes record) {
            return new Decoder(record)
                    .struct(1, (in, version) -> new Entry(in.u64(), OldInodeOrDentryVersions.decode(in)));
        }
    }

    final NavigableMap<Bytes, Entry> entries = new TreeMap<>();

    private boolean damaged;

    /**
     * The snapshot sequence number at the time when this directory last finished dropping the old dentries that only
     * removed snapshots contained.
     */
    long prunedAt;

    /** Returns a read-only view of the entries by their {@linkplain #keyOf(Bytes) keys}. */
    public NavigableMap<Bytes, Entry> entries() {
        return Collections.unmodifiableNavigableMap(entries);
    }

    /** Returns whether entries are missing or unreadable. Only a repair changes a damaged directory. */
    public boolean isDamaged() {
        return damaged;
    }

    public void setDamaged(boolean damaged) {
        this.damaged = damaged;
    }

    /** Returns the memory that an entry takes. */
    static long sizeOf(Bytes key, @Nullable Entry entry) {
        return entry == null
                ? 0
                : 128 + key.size() + 100L * entry.history.versions().size();
    }

    long sizeBytes() {
        return entries.entrySet().stream()
                .mapToLong(e -> sizeOf(e.getKey(), e.getValue()))
                .sum();
    }

    public static OmapTable tableOf(long ino) {
        return new OmapTable(OmapTable.Kind.DIRECTORY, ino);
    }

    public static Bytes keyOf(Bytes name) {
        return keyOf(ObjectHash.rjenkins(name), name);
    }

    /** Returns the omap key of a dentry: the low 24 bits of the name's hash, followed by the name. */
    public static Bytes keyOf(int hash, Bytes name) {
        byte[] key = new byte[HASH_BYTES + name.size()];
        key[0] = (byte) (hash >> 16);
        key[1] = (byte) (hash >> 8);
        key[2] = (byte) hash;
        name.copyTo(key, HASH_BYTES);
        return Bytes.wrap(key);
    }

    public static Bytes nameOf(Bytes key) {
        return key.slice(HASH_BYTES, key.size() - HASH_BYTES);
    }

    /** Returns the inode of a name in a snapshot or in {@link InodeStat#HEAD}, or 0. */
    public long find(Bytes name, long snapshot) {
        Entry entry = entries.get(keyOf(name));
        return entry == null ? 0 : entry.at(snapshot);
    }

    /** Returns whether the omap {@code records} of the directory's object match the entries in memory exactly. */
    public boolean isStoredAs(Map<Bytes, Bytes> records) {
        return records.size() == entries.size()
                && entries.entrySet().stream()
                        .allMatch(e -> e.getValue().encode().equals(records.getOrDefault(e.getKey(), Bytes.EMPTY)));
    }

    /**
     * Decodes a directory from its omap records. Marks it as damaged if a record is invalid or the number of entries is
     * not the expected one.
     */
    public static Directory decode(Map<Bytes, Bytes> records, long expectedEntries) {
        Directory directory = new Directory();
        records.forEach((key, record) -> {
            try {
                if (key.size() <= HASH_BYTES || !key.equals(keyOf(nameOf(key)))) {
                    throw new MalformedInput("an omap key that is not a valid dentry key");
                }
                directory.entries.put(key, Entry.decode(record));
            } catch (MalformedInput e) {
                directory.damaged = true;
            }
        });
        directory.damaged |=
                directory.entries.values().stream().filter(e -> e.ino != 0).count() != expectedEntries;
        return directory;
    }
}
