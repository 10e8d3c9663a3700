package io.spirula.mds.state;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of all directories. They share one sequence of ids and one snapshot context, so a file keeps its
 * snapshots wherever it is renamed or linked to.
 */
public final class SnapshotTable {
    /**
     * The cost in bytes that the fair scheduler charges for a snapshot change: all clients learn of it, and every PG
     * trims a removed snapshot.
     */
    private static final int CHANGE_COST_BYTES = 512 << 10;

    private static final Bytes KEY = Bytes.of("snapshots");

    /**
     * A snapshot of a directory tree.
     *
     * @param key the name of the cephx key that has taken the snapshot
     * @param scattered whether an inode has been moved out of the directory since the snapshot was taken
     */
    public record Snapshot(
            long id,
            long directory,
            Bytes name,
            Instant time,
            Map<Bytes, Bytes> metadata,
            boolean scattered,
            String key) {
        private void encode(Encoder out) {
            out.u64(id)
                    .u64(directory)
                    .bytes(name)
                    .time(time)
                    .map(metadata, (k, o) -> o.bytes(k), (v, o) -> o.bytes(v))
                    .bool(scattered)
                    .string(key);
        }

        private static Snapshot decode(Decoder in) {
            return new Snapshot(
                    in.u64(),
                    in.u64(),
                    in.name(),
                    in.time(),
                    in.map(Decoder::name, Decoder::name),
                    in.bool(),
                    in.string());
        }
    }

    private final Journal journal;
    private final FairScheduler scheduler;
    private final NavigableMap<Long, Snapshot> byId = new TreeMap<>();

    /** The removed snapshots whose data may still exist. */
    private final NavigableSet<Long> removed = new TreeSet<>();

    private long seq = 1;
    private SnapContext context = new SnapContext(1, List.of());
    private long changedIn;
    private Instant modified = Instant.EPOCH;

    public SnapshotTable(Journal journal, FairScheduler scheduler) {
        this.scheduler = scheduler;
        this.journal = journal;
    }

    public void load(Map<Bytes, Bytes> globals) {
        Bytes record = globals.get(KEY);
        if (record != null) {
            byId.clear();
            removed.clear();
            seq = new Decoder(record).struct(2, (in, version) -> {
                in.list(Snapshot::decode).forEach(snapshot -> byId.put(snapshot.id, snapshot));
                removed.addAll(in.list(Decoder::u64));
                modified = in.time();
                return in.u64();
            });
            context = new SnapContext(seq, List.copyOf(byId.descendingKeySet()));
        }
    }

    /** Returns the snapshot sequence number, which is at least the highest snapshot id. */
    public long seq() {
        return seq;
    }

    /** Returns when a snapshot was last made, renamed or removed. Each of these changes makes the time later. */
    public Instant modified() {
        return modified;
    }

    public SnapContext context() {
        return context;
    }

    /** Returns the journal batch with the newest change of the snapshot table. */
    public long changedIn() {
        return changedIn;
    }

    boolean anyIn(long first, long last) {
        Long next = byId.ceilingKey(first);
        return next != null && next <= last;
    }

    /** Returns all snapshots, the oldest first. */
    public Collection<Snapshot> all() {
        return byId.values();
    }

    public @Nullable Snapshot get(long id) {
        return byId.get(id);
    }

    public List<Snapshot> of(long directory) {
        return all().stream()
                .filter(snapshot -> snapshot.directory == directory)
                .toList();
    }

    /**
     * Returns whether a rename between two directories moves an inode out of a snapshotted tree that no inode has left
     * since the snapshot was taken. {@link #moved} must then record that in the snapshot.
     */
    public boolean isScatteredBy(Inode from, Inode to) {
        Set<Long> left = left(from, to);
        return !left.isEmpty() && all().stream().anyMatch(s -> !s.scattered && left.contains(s.directory));
    }

    private Set<Long> left(Inode from, Inode to) {
        Set<Long> left = new HashSet<>();
        for (Inode at = from; at != null && from != to && !byId.isEmpty(); at = at.parent()) {
            left.add(at.ino);
        }
        for (Inode at = to; at != null && !left.isEmpty(); at = at.parent()) {
            left.remove(at.ino);
        }
        return left;
    }

    /**
     * Records a rename between two directories. If it moves an inode out of a snapshotted tree, marks that snapshot as
     * scattered: its inodes may now be anywhere in the file system.
     */
    void moved(Inode from, Inode to) {
        if (isScatteredBy(from, to)) {
            Set<Long> left = left(from, to);
            byId.replaceAll((id, s) -> new Snapshot(
                    id, s.directory, s.name, s.time, s.metadata, s.scattered || left.contains(s.directory), s.key));
            save();
        }
    }

    /**
     * Returns whether any snapshot may contain a child of this directory. The answer holds only for children that have
     * never had a second hard link.
     */
    boolean mayContain(Inode directory) {
        if (byId.isEmpty()) {
            return false;
        }
        Set<Long> above = new HashSet<>();
        for (Inode at = directory; at != null; at = at.parent()) {
            above.add(at.ino);
        }
        return all().stream().anyMatch(snapshot -> snapshot.scattered || above.contains(snapshot.directory));
    }

    /** Adds a snapshot with an id above {@link #seq}, or replaces one. */
    public void put(Snapshot snapshot, Instant time) {
        byId.put(snapshot.id, snapshot);
        seq = Math.max(seq, snapshot.id);
        saveModified(time);
    }

    public void remove(Snapshot snapshot, Instant time) {
        byId.remove(snapshot.id);
        removed.add(snapshot.id);
        seq++;
        saveModified(time);
    }

    /** Skips the snapshot ids up to {@code id}, which the objects of an earlier file system may have seen. */
    public void skipPast(long id) {
        seq = Math.max(seq, id);
        save();
    }

    public List<Long> removed() {
        return List.copyOf(removed);
    }

    public void purged(List<Long> ids) {
        ids.forEach(removed::remove);
        save();
    }

    private void saveModified(Instant time) {
        modified = time.isAfter(modified) ? time : modified.plusNanos(1);
        save();
    }

    private void save() {
        context = new SnapContext(seq, List.copyOf(byId.descendingKeySet()));
        changedIn = journal.openBatch();
        Encoder record = new Encoder().struct(2, 2, out -> {
            out.list(all(), Snapshot::encode);
            out.list(removed, (id, o) -> o.u64(id)).time(modified).u64(seq);
        });
        scheduler.spend(record.size() + CHANGE_COST_BYTES);
        journal.put(OmapTable.GLOBALS, KEY, record.toBytes());
    }
}
