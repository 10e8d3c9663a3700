package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.OpReturn;
import io.spirula.common.pg.PgLogDup;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogEntry.ExtraReqId;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.ObjectStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A placement group's log: its newest writes, oldest first, indexed by object and by request. It also keeps the results
 * of trimmed requests ("dups"), to detect resends. Ceph: PGLog.
 *
 * <p>Changes are persisted through {@link PgMetaObject}. An append writes one omap key, and a trim only moves the tail.
 * The key of a trimmed entry stays as long as its dup is needed, and such keys are removed in batches. A PG split
 * rewrites the whole log as one list of entries and one list of dups.
 */
public final class PgLog {
    /**
     * The limits of a log.
     *
     * @param maxEntries the number of entries above which trimming starts
     * @param trimMin the least number of entries to trim in one batch
     * @param trimMax the greatest number of entries to trim in one batch
     * @param maxDups the number of trimmed requests that are remembered. Ceph: osd_pg_log_dups_tracked
     */
    public record Limits(int maxEntries, int trimMin, int trimMax, int maxDups) {
        public static final Limits DEFAULT = new Limits(3000, 100, 10_000, 3000);
    }

    /** The logged result of a completed request, with which a resend of the request is answered. */
    public record LoggedResult(EVersion version, long userVersion, int returnCode, List<OpReturn> opReturns) {}

    /** The key of the stored tail, which is the version before the oldest entry. */
    public static final Bytes TAIL_KEY = Bytes.of("_log_tail");

    private static final Bytes DUP_PREFIX = Bytes.of("dup_");
    /** The exclusive end of the omap key range of the dups. */
    private static final Bytes DUPS_END = Bytes.of("dup`");
    /**
     * The key of the list of entries that {@link #storeAsLists} writes. It sorts before the records of later entries.
     */
    public static final Bytes ENTRY_LIST_KEY = Bytes.of("+entries");
    /** The key of the list of dups that {@link #storeAsLists} writes. */
    private static final Bytes DUP_LIST_KEY = Bytes.of("_dups");

    private static final int LOAD_BATCH_SIZE = 1000;
    private static final int LOAD_BYTES_MAX = 4 << 20;

    /**
     * The average memory in bytes that an entry may use for long names, snaps and op results. A PG log that uses more
     * is trimmed earlier.
     */
    private static final long EXTRA_BYTES_PER_ENTRY = 128;

    private static final long EXTRA_BYTES_MIN = 256 << 10;

    /** The maximum bytes of per-op results that a dup keeps: eight return codes, or four with one output. */
    private static final int DUP_RETURN_BYTES_MAX = 256;

    private static final int COPIED_REQUESTS_MAX = 10;

    private static final int RETURN_BYTES = 32;
    private static final int OUTPUT_BYTES = 56;

    private final PgMetaObject meta;
    private final Supplier<Limits> limits;
    private final EcRollbackRecords rollbacks;
    private final UndoneWrites undone;
    private final ArrayDeque<PgLogEntry> entries = new ArrayDeque<>();
    private final PgLogIndex index = new PgLogIndex(entries);
    private final LinkedHashMap<ReqId, PgLogDup> dups = new LinkedHashMap<>();
    /** The number of dups, counted from the oldest, that are stored together under {@link #DUP_LIST_KEY}. */
    private int listedDups;
    /**
     * The version up to which entries are stored together under {@link #ENTRY_LIST_KEY}; zero if there is no such list.
     */
    private EVersion listedUpTo = EVersion.ZERO;
    /**
     * The dups that have an omap key of their own. The others are restored from the keys of their trimmed entries, or
     * from the dup list.
     */
    private final Set<ReqId> detached = new HashSet<>();

    /** The oldest version for which an entry may still have an omap key of its own. */
    private EVersion firstRecord = EVersion.ZERO;

    /** The encoded list of all dups, or null if it has changed since. */
    private @Nullable Bytes encodedDups;

    private EVersion head = EVersion.ZERO;
    private EVersion tail = EVersion.ZERO;

    /**
     * Creates an empty PG log that persists its changes through {@code meta}.
     *
     * @param limits supplies the current limits
     */
    public PgLog(PgMetaObject meta, Supplier<Limits> limits) {
        this.meta = meta;
        this.limits = limits;
        rollbacks = new EcRollbackRecords(meta);
        undone = new UndoneWrites(meta);
    }

    /** Creates a log in memory from another OSD's, for comparison. */
    static PgLog of(PgLogSlice record) {
        PgLog log = new PgLog(new PgMetaObject(ShardPgId.replica(new PgId(0, 0))), () -> Limits.DEFAULT);
        log.tail = record.tail();
        log.head = record.tail();
        record.entries().forEach(log::append);
        log.head = record.head();
        return log;
    }

    /** Returns the rollback records of the newest writes; empty in a replicated PG. */
    public EcRollbackRecords rollbacks() {
        return rollbacks;
    }

    public UndoneWrites undone() {
        return undone;
    }

    /** Returns the shard id of the PG that this log belongs to; negative in a replicated PG. */
    int shard() {
        return meta.shard();
    }

    public EVersion head() {
        return head;
    }

    /** Returns the version before the oldest entry. */
    public EVersion tail() {
        return tail;
    }

    public int size() {
        return entries.size();
    }

    public int dupCount() {
        return dups.size();
    }

    /** Returns the newest entry for an object, or null if there is none. */
    public @Nullable PgLogEntry latest(ObjectId object) {
        return index.find(object);
    }

    /** Returns an object's version, or zero if the log has no entry for the object or it was deleted. */
    public EVersion versionOf(ObjectId object) {
        PgLogEntry latest = latest(object);
        return latest == null || latest.isDelete() ? EVersion.ZERO : latest.version();
    }

    /**
     * Returns the result of a request that was carried out before, or null if it is unknown. A resent request gets the
     * same reply.
     */
    public @Nullable LoggedResult resultOf(ReqId request) {
        PgLogEntry entry = index.find(request);
        if (entry != null) {
            return new LoggedResult(entry.version(), entry.userVersion(), entry.returnCode(), entry.opReturns());
        }
        PgLogDup dup = dups.get(request);
        return dup == null
                ? copiedResultOf(request)
                : new LoggedResult(dup.version(), dup.userVersion(), dup.returnCode(), dup.opReturns());
    }

    /**
     * Returns the result that the entry of a copy-from records for a request on its source, or null. This is the last
     * resort, because the record lacks the outputs of the request's operations.
     */
    private @Nullable LoggedResult copiedResultOf(ReqId request) {
        PgLogEntry copy = index.findCopyOf(request);
        if (copy == null) {
            return null;
        }
        return copy.extraReqIds().stream()
                .filter(extra -> extra.reqId().equals(request))
                .map(extra -> new LoggedResult(copy.version(), extra.userVersion(), extra.returnCode(), List.of()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns the newest requests that were executed on an object or on the sources from which it was copied, newest
     * first, and at most ten. Ceph: get_object_reqids.
     */
    public List<ExtraReqId> recentRequests(ObjectId object) {
        if (latest(object) == null) {
            return List.of();
        }
        return entries.reversed().stream()
                .filter(entry -> entry.object().equals(object) && entry.equals(index.find(entry.reqId())))
                .flatMap(entry -> Stream.concat(
                        Stream.of(new ExtraReqId(entry.reqId(), entry.userVersion(), entry.returnCode())),
                        entry.extraReqIds().stream()))
                .limit(COPIED_REQUESTS_MAX)
                .toList();
    }

    public void append(PgLogEntry entry) {
        append(EncodedLogEntry.of(entry, null));
    }

    /**
     * Appends an entry to the PG log.
     *
     * @throws IllegalStateException if it is not newer than the head
     */
    public void append(EncodedLogEntry record) {
        PgLogEntry entry = record.entry();
        if (entry.version().compareTo(head) <= 0) {
            throw new IllegalStateException("log entry " + entry.version() + " does not follow " + head);
        }
        entries.addLast(entry);
        head = entry.version();
        index.appended(entry);
        meta.put(key(entry.version()), record.encoded());
    }

    /**
     * Returns the version up to which the log may be trimmed now, or the tail if trimming is not worthwhile. Entries up
     * to {@code complete} are not needed any more.
     */
    public EVersion trimTarget(EVersion complete) {
        Limits now = limits.get();
        int excess = Math.min(entries.size() - now.maxEntries, now.trimMax);
        if (index.extraBytes() > Math.max(EXTRA_BYTES_MIN, now.maxEntries * EXTRA_BYTES_PER_ENTRY)) {
            excess = Math.max(excess, Math.min(entries.size() / 4, now.trimMax));
        } else if (excess < now.trimMin && now.trimMin <= now.trimMax) {
            return tail;
        }
        EVersion target = tail;
        for (Iterator<PgLogEntry> i = entries.iterator(); excess > 0 && i.hasNext(); excess--) {
            EVersion version = i.next().version();
            if (version.compareTo(complete) > 0) {
                break;
            }
            target = version;
        }
        return target;
    }

    /** Removes the entries up to {@code to} and keeps their requests' results as dups. */
    public void trim(EVersion to) {
        if (to.compareTo(tail) <= 0) {
            return;
        }
        if (!undone.objects().isEmpty()) {
            entries.stream().takeWhile(e -> e.version().compareTo(to) <= 0).forEach(undone::trimmed);
        }
        retire(to);
        if (tail.compareTo(to) < 0 && to.compareTo(head) <= 0) {
            tail = to;
        }
        meta.put(TAIL_KEY, EVersion.CODEC.toBytes(tail));
        dropOldest(limits.get().maxDups);
        dropRecords();
    }

    /** Removes the entries up to {@code to} from memory, and keeps their requests' results as dups. */
    private void retire(EVersion to) {
        while (!entries.isEmpty() && entries.getFirst().version().compareTo(to) <= 0) {
            PgLogEntry entry = entries.removeFirst();
            tail = entry.version();
            if (index.trimmed(entry)) {
                dups.put(
                        entry.reqId(),
                        new PgLogDup(
                                entry.reqId(),
                                entry.version(),
                                entry.userVersion(),
                                entry.returnCode(),
                                dupReturns(entry)));
                encodedDups = null;
            }
        }
    }

    private static List<OpReturn> dupReturns(PgLogEntry entry) {
        long bytes = 0;
        for (OpReturn one : entry.opReturns()) {
            bytes += RETURN_BYTES
                    + (one.output().isEmpty() ? 0 : OUTPUT_BYTES + one.output().size());
        }
        return bytes > DUP_RETURN_BYTES_MAX ? List.of() : entry.opReturns();
    }

    /** Returns a trimmed entry without the large parts that its dup does not need. */
    private static PgLogEntry shortened(PgLogEntry entry) {
        return entry.isClone() ? entry.withSnaps(List.of()) : entry.withResults(entry.returnCode(), dupReturns(entry));
    }

    /**
     * Removes the omap keys of trimmed entries that no dup needs. The newest one stays, because it holds the PG's
     * statistics.
     */
    private void dropRecords() {
        EVersion needed = tail;
        int skipped = 0;
        for (PgLogDup dup : dups.values()) {
            if (skipped++ >= listedDups && !detached.contains(dup.reqId())) {
                needed = dup.version().compareTo(tail) < 0 ? dup.version() : tail;
                break;
            }
        }
        if (needed.compareTo(firstRecord) > 0) {
            meta.removeRange(key(firstRecord), key(needed));
            firstRecord = needed;
        }
        if (needed.compareTo(listedUpTo) > 0 && !listedUpTo.equals(EVersion.ZERO)) {
            removeEntryList();
        }
    }

    private void removeEntryList() {
        meta.remove(ENTRY_LIST_KEY);
        listedUpTo = EVersion.ZERO;
    }

    /**
     * Stores the whole PG log as two omap values instead of one for each entry and dup. That makes splits cheap: when
     * pg_num grows, many PGs split together, each with thousands of entries. The caller must also store the whole PG
     * info, because the newest entry's fast info is removed.
     */
    public void storeAsLists() {
        EVersion end = next(head);
        meta.removeRange(key(EVersion.ZERO), key(end));
        firstRecord = end;
        if (entries.isEmpty()) {
            removeEntryList();
        } else {
            Encoder out = new Encoder(300 * entries.size());
            out.list(entries, (entry, o) -> o.put(PgLogEntry.CODEC, entry));
            meta.put(ENTRY_LIST_KEY, out.toBytes());
            listedUpTo = entries.getLast().version();
        }

        meta.removeRange(DUP_PREFIX, DUPS_END);
        detached.clear();
        meta.put(DUP_LIST_KEY, encodedDups());
        listedDups = dups.size();
    }

    /**
     * Converts the stored entry list back to one omap key per entry, so that single entries can be removed or
     * prepended.
     */
    private void unlistEntries() {
        if (listedUpTo.equals(EVersion.ZERO)) {
            return;
        }
        for (PgLogEntry entry : entries) {
            if (entry.version().compareTo(listedUpTo) > 0) {
                break;
            }
            meta.put(key(entry.version()), PgLogEntry.CODEC.toBytes(entry));
        }
        firstRecord = EVersion.ZERO;
        removeEntryList();
    }

    /** Stores each dup outside the dup list under its own omap key, and removes the keys of trimmed entries. */
    private void detachDups() {
        int skipped = 0;
        for (PgLogDup dup : dups.values()) {
            if (skipped++ >= listedDups && detached.add(dup.reqId())) {
                meta.put(dupKey(dup), PgLogDup.CODEC.toBytes(dup));
            }
        }
        unlistEntries();
        meta.removeRange(key(EVersion.ZERO), key(next(tail)));
        firstRecord = EVersion.ZERO;
    }

    private static EVersion next(EVersion version) {
        return new EVersion(version.epoch(), version.version() + 1);
    }

    /** Returns the oldest entry for an object that is newer than {@code since}, or null if there is none. */
    public @Nullable PgLogEntry firstAbout(ObjectId object, EVersion since) {
        return after(since).stream()
                .filter(e -> e.object().equals(object) && !e.isError())
                .findFirst()
                .orElse(null);
    }

    /** Returns the entries newer than {@code since}, oldest first. */
    public List<PgLogEntry> after(EVersion since) {
        ArrayDeque<PgLogEntry> newer = new ArrayDeque<>();
        for (Iterator<PgLogEntry> i = entries.descendingIterator(); i.hasNext(); ) {
            PgLogEntry entry = i.next();
            if (entry.version().compareTo(since) <= 0) {
                break;
            }
            newer.addFirst(entry);
        }
        return List.copyOf(newer);
    }

    /**
     * Returns the entries newer than {@code since}, and all dups, for a message. The tail is an entry of this log, so
     * that a peer that asks with a version unknown here finds out where its log diverged. Ceph: copy_after.
     */
    public PgLogSlice copyAfter(EVersion since) {
        EVersion from = newestUpTo(since);
        return new PgLogSlice(head, from, after(from), head, tail, List.copyOf(dups.values()));
    }

    /** Returns the newest version in the log that is not above {@code version}, or the tail if there is none. */
    public EVersion newestUpTo(EVersion version) {
        for (Iterator<PgLogEntry> i = entries.descendingIterator(); i.hasNext(); ) {
            EVersion mine = i.next().version();
            if (mine.compareTo(version) <= 0) {
                return mine;
            }
        }
        return tail;
    }

    /** Returns the newest {@code count} entries for a message. Ceph: copy_up_to. */
    public PgLogSlice copyNewest(int count) {
        List<PgLogEntry> all = List.copyOf(entries);
        if (all.size() <= count) {
            return copyAfter(tail);
        }
        return copyAfter(all.get(all.size() - count - 1).version());
    }

    public List<PgLogEntry> entries() {
        return List.copyOf(entries);
    }

    /** Removes the entries newer than {@code to} and returns them, oldest first. */
    List<PgLogEntry> rewind(EVersion to) {
        if (to.compareTo(listedUpTo) < 0) {
            detachDups();
        }
        ArrayDeque<PgLogEntry> taken = new ArrayDeque<>();
        while (!entries.isEmpty() && entries.getLast().version().compareTo(to) > 0) {
            PgLogEntry entry = entries.removeLast();
            taken.addFirst(entry);
            meta.remove(key(entry.version()));
        }
        head = to;
        index.reset();
        return List.copyOf(taken);
    }

    /** Adds older entries before the tail. */
    void prepend(EVersion newTail, List<PgLogEntry> older) {
        detachDups();
        for (int i = older.size() - 1; i >= 0; i--) {
            entries.addFirst(older.get(i));
            meta.put(key(older.get(i).version()), PgLogEntry.CODEC.toBytes(older.get(i)));
        }
        tail = newTail;
        meta.put(TAIL_KEY, EVersion.CODEC.toBytes(tail));
        index.reset();
    }

    /** Replaces the contents with another log's. */
    void replace(PgLogSlice other) {
        detachDups();
        rewind(EVersion.ZERO);
        tail = other.tail();
        head = other.tail();
        meta.put(TAIL_KEY, EVersion.CODEC.toBytes(tail));
        other.entries().forEach(this::append);
        head = other.head();
        mergeDups(other.dups());
    }

    /** Sets the log's head (last_update), even if the log has no entry with that version. */
    void head(EVersion version) {
        head = version;
    }

    void mergeDups(List<PgLogDup> others) {
        for (PgLogDup dup : others) {
            if (!dups.containsKey(dup.reqId()) && index.find(dup.reqId()) == null) {
                remember(dup);
            }
        }
    }

    private void remember(PgLogDup dup) {
        int most = limits.get().maxDups;
        if (dup.reqId().equals(ReqId.NONE) || most <= 0) {
            return;
        }
        dups.put(dup.reqId(), dup);
        detached.add(dup.reqId());
        meta.put(dupKey(dup), PgLogDup.CODEC.toBytes(dup));
        dropOldest(most);
    }

    private void dropOldest(int most) {
        int kept = Math.max(0, most);
        encodedDups = null;
        for (Iterator<PgLogDup> oldest = dups.values().iterator(); dups.size() > kept; ) {
            PgLogDup dup = oldest.next();
            if (listedDups > 0) {
                if (--listedDups == 0) {
                    meta.remove(DUP_LIST_KEY);
                }
            } else if (detached.remove(dup.reqId())) {
                meta.remove(dupKey(dup));
            }
            oldest.remove();
        }
    }

    /**
     * Moves the entries for matching objects to another PG's log. That log also gets this one's head, tail and dups,
     * because trimmed requests may have been for any object. The caller stores both logs with {@link #storeAsLists}.
     * Ceph: split_out_child.
     */
    public void splitInto(PgLog child, Predicate<ObjectId> moves) {
        List<PgLogEntry> all = List.copyOf(entries);
        entries.clear();
        for (PgLogEntry entry : all) {
            (moves.test(entry.object()) ? child.entries : entries).addLast(entry);
        }
        index.reset();
        child.index.reset();
        rollbacks.splitInto(child.rollbacks, moves);
        undone.moveTo(child.undone, moves);
        child.head = head;
        child.tail = tail;
        child.meta.put(TAIL_KEY, EVersion.CODEC.toBytes(tail));
        child.dups.putAll(dups);
        child.encodedDups = encodedDups();
    }

    private Bytes encodedDups() {
        if (encodedDups == null) {
            Encoder out = new Encoder(100 * dups.size());
            encodedDups = out.list(dups.values(), (dup, o) -> o.put(PgLogDup.CODEC, dup))
                    .toBytes();
        }
        return encodedDups;
    }

    /**
     * Merges the logs of a PG merge's sources into this log. Afterwards this log has no entries, has the dups of all
     * the logs, and has {@code lastUpdate} as its head and tail. Ceph: PGLog::merge_from.
     */
    public void mergeFrom(List<PgLog> sources, EVersion lastUpdate) {
        trim(head);
        List<PgLogDup> all = new ArrayList<>(dups.values());
        for (PgLog source : sources) {
            source.trim(source.head);
            source.undone.moveTo(undone, _ -> true);
            all.addAll(source.dups.values());
        }
        all.sort(Comparator.comparing(PgLogDup::version));
        dropOldest(0);
        removeEntryList();
        meta.removeRange(key(EVersion.ZERO), key(next(tail)));
        firstRecord = EVersion.ZERO;
        all.forEach(this::remember);
        head = lastUpdate;
        tail = lastUpdate;
        meta.put(TAIL_KEY, EVersion.CODEC.toBytes(tail));
    }

    /**
     * Loads the PG log and the missing set from the pgmeta object.
     *
     * @param lastUpdate the log's head when the PG info was last stored
     * @return the fast info of the newest write; null if the stored PG info is up to date
     */
    public @Nullable PgFastInfo load(ObjectStore store, EVersion lastUpdate, MissingSet missing) {
        List<PgLogDup> own = new ArrayList<>();
        Bytes encodedTail = store.omapValues(meta.collection(), meta.object(), List.of(TAIL_KEY))
                .get(TAIL_KEY);
        EVersion storedTail = encodedTail == null ? EVersion.ZERO : EVersion.CODEC.fromBytes(encodedTail);
        PgFastInfo newest = null;
        head = lastUpdate; // the newest entry may be older, if a split moved later ones to another PG
        Bytes after = null;
        for (SortedMap<Bytes, Bytes> page = page(store, null); !page.isEmpty(); page = page(store, after)) {
            for (Map.Entry<Bytes, Bytes> pair : page.entrySet()) {
                Bytes key = pair.getKey();
                Bytes value = pair.getValue();
                if (key.startsWith(DUP_PREFIX)) {
                    own.add(PgLogDup.CODEC.fromBytes(value));
                } else if (key.startsWith(EcRollbackRecords.PREFIX)) {
                    rollbacks.load(key, value);
                } else if (key.equals(EcRollbackRecords.SETTLED_KEY)) {
                    rollbacks.loadSettled(value);
                } else if (key.startsWith(UndoneWrites.PREFIX)) {
                    undone.load(key, value);
                } else if (key.equals(ENTRY_LIST_KEY)) {
                    new Decoder(value).list(in -> in.get(PgLogEntry.CODEC)).forEach(entry -> {
                        entries.addLast(entry);
                        index.appended(entry);
                        listedUpTo = entry.version();
                    });
                } else if (key.equals(DUP_LIST_KEY)) {
                    new Decoder(value).list(in -> in.get(PgLogDup.CODEC)).forEach(dup -> dups.put(dup.reqId(), dup));
                    listedDups = dups.size();
                } else if (!key.isEmpty() && key.get(0) >= '0' && key.get(0) <= '9') {
                    EncodedLogEntry record = EncodedLogEntry.decode(value);
                    boolean isTrimmed = record.entry().version().compareTo(storedTail) <= 0;
                    entries.addLast(isTrimmed ? shortened(record.entry()) : record.entry());
                    index.appended(entries.getLast());
                    if (record.entry().version().compareTo(head) > 0) {
                        head = record.entry().version();
                        newest = record.info();
                    }
                }
            }
            missing.load(page);
            after = page.lastKey();
        }
        retire(storedTail);
        tail = storedTail;
        restoreOrder(own);
        return newest;
    }

    /** Adds the dups that were loaded from their own omap keys, and sorts all dups outside the dup list by version. */
    private void restoreOrder(List<PgLogDup> own) {
        List<PgLogDup> all = new ArrayList<>(dups.values());
        List<PgLogDup> later = new ArrayList<>(all.subList(listedDups, all.size()));
        for (PgLogDup dup : own) {
            if (!dups.containsKey(dup.reqId())) {
                detached.add(dup.reqId());
                later.add(dup);
            }
        }
        later.sort(Comparator.comparing(PgLogDup::version));
        all.subList(listedDups, all.size()).forEach(dup -> dups.remove(dup.reqId()));
        later.forEach(dup -> dups.put(dup.reqId(), dup));
        if (listedDups > 0 || !listedUpTo.equals(EVersion.ZERO)) { // some of these had been dropped before
            dropOldest(limits.get().maxDups);
        }
    }

    private SortedMap<Bytes, Bytes> page(ObjectStore store, @Nullable Bytes after) {
        return store.omap(meta.collection(), meta.object(), after, LOAD_BATCH_SIZE, LOAD_BYTES_MAX);
    }

    /** Returns a dup's omap key. It includes the request id, because merged PGs have versions in common. */
    private static Bytes dupKey(PgLogDup dup) {
        return Bytes.of("dup_" + key(dup.version()).utf8() + "_" + dup.reqId());
    }

    /** Returns a version as fixed digits, so that keys sort as versions do. Ceph: eversion_t::get_key_name. */
    public static Bytes key(EVersion version) {
        byte[] key = new byte[31];
        digits(Integer.toUnsignedLong(version.epoch()), key, 9, 10);
        key[10] = '.';
        digits(version.version(), key, 30, 20);
        return Bytes.wrap(key);
    }

    private static void digits(long value, byte[] out, int last, int count) {
        long v = value;
        for (int i = 0; i < count; i++, v /= 10) {
            out[last - i] = (byte) ('0' + v % 10);
        }
    }
}
