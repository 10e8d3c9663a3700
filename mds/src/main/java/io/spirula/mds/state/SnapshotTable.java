package io.spirula.mds.state;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of all directories. They share one sequence of ids. {@link SnapRealms} decides which of them contain an
 * inode.
 */
public final class SnapshotTable {
    /**
     * The cost in bytes that the tenant scheduler charges for a snapshot change: all clients learn of it, and every PG
     * trims a removed snapshot.
     */
    private static final int CHANGE_COST_BYTES = 512 << 10;

    /**
     * The step by which each change advances the sequence number. The numbers in between are those of the
     * {@linkplain SnapRealms#trace snap realms}.
     */
    public static final int SEQ_STEP = 8;

    private static final int RECORD_VERSION = 4;
    private static final Bytes KEY = Bytes.of("snapshots");

    /**
     * A snapshot of a directory tree.
     *
     * @param key the name of the cephx key that has taken the snapshot
     * @param hasOuterLinks whether the snapshot may contain files that also had names outside of its directory
     */
    public record Snapshot(
            long id,
            long directory,
            Bytes name,
            Instant time,
            Map<Bytes, Bytes> metadata,
            String key,
            boolean hasOuterLinks) {
        private void encode(Encoder out) {
            out.u64(id)
                    .u64(directory)
                    .bytes(name)
                    .time(time)
                    .map(metadata, (k, o) -> o.bytes(k), (v, o) -> o.bytes(v))
                    .string(key)
                    .bool(hasOuterLinks);
        }

        private static Snapshot decode(Decoder in) {
            return new Snapshot(
                    in.u64(),
                    in.u64(),
                    in.name(),
                    in.time(),
                    in.map(Decoder::name, Decoder::name),
                    in.string(),
                    in.bool());
        }
    }

    private final Journal journal;
    private final ClientWorkQueue scheduler;
    private final NavigableMap<Long, Snapshot> byId = new TreeMap<>();

    /** The removed snapshots whose data may still exist. */
    private final NavigableSet<Long> removed = new TreeSet<>();

    private long seq = 1;
    private Map<Long, List<Snapshot>> byDirectory = Map.of();
    private long changedIn;
    private Instant modified = Instant.EPOCH;

    public SnapshotTable(Journal journal, ClientWorkQueue scheduler) {
        this.scheduler = scheduler;
        this.journal = journal;
    }

    public void load(Map<Bytes, Bytes> globals) {
        Bytes record = globals.get(KEY);
        if (record != null) {
            byId.clear();
            removed.clear();
            seq = new Decoder(record).struct(RECORD_VERSION, (in, version) -> {
                if (version < RECORD_VERSION) {
                    throw new MalformedInput("a snapshot table of the old version " + version);
                }
                in.list(Snapshot::decode).forEach(snapshot -> byId.put(snapshot.id, snapshot));
                removed.addAll(in.list(Decoder::u64));
                modified = in.time();
                return in.u64();
            });
            index();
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

    /** Returns the snapshots that were taken of a directory, the oldest first. */
    public List<Snapshot> of(long directory) {
        return byDirectory.isEmpty() ? List.of() : byDirectory.getOrDefault(directory, List.of());
    }

    Set<Long> idsFrom(long first) {
        return byId.tailMap(first).keySet();
    }

    Stream<Long> idsWithOuterLinksFrom(long first) {
        return byId.tailMap(first).values().stream()
                .filter(Snapshot::hasOuterLinks)
                .map(Snapshot::id);
    }

    private void index() {
        byDirectory =
                all().stream().collect(Collectors.groupingBy(Snapshot::directory, Collectors.toUnmodifiableList()));
    }

    /** Adds a snapshot with an id at least {@link #SEQ_STEP} above {@link #seq}, or replaces one. */
    public void put(Snapshot snapshot, Instant time) {
        byId.put(snapshot.id, snapshot);
        seq = Math.max(seq, snapshot.id);
        saveModified(time);
    }

    public void remove(Snapshot snapshot, Instant time) {
        byId.remove(snapshot.id);
        removed.add(snapshot.id);
        seq += SEQ_STEP;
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
        index();
        changedIn = journal.openBatch();
        Encoder record = new Encoder().struct(RECORD_VERSION, RECORD_VERSION, out -> {
            out.list(all(), Snapshot::encode);
            out.list(removed, (id, o) -> o.u64(id)).time(modified).u64(seq);
        });
        scheduler.spend(record.size() + CHANGE_COST_BYTES);
        journal.put(OmapTable.GLOBALS, KEY, record.toBytes());
    }
}
