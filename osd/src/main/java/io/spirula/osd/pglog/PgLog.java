package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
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
import io.spirula.osd.store.LogPage;
import io.spirula.osd.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A placement group's log: its newest writes, oldest first, indexed by object and by request. It also keeps the results
 * of trimmed requests ("dups"), to detect resends. Ceph: PGLog.
 *
 * <p>Entries stay in the encoding that the primary has made, in memory and in the {@link PgMetaObject}. An append
 * stores one {@link LogPage}, and a trim only moves the tail. The page of a trimmed entry stays as long as its dup is
 * needed. Any other change rewrites the whole log as one list of entries and one list of dups. The caller must then
 * store the whole PG info too, because the newest entry's fast info is gone.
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

    /** The key of the list of entries that {@link #storeAsLists} writes. It sorts before the pages of later entries. */
    public static final Bytes ENTRY_LIST_KEY = Bytes.of("+entries");
    /** The key of the list of dups that {@link #storeAsLists} writes. */
    private static final Bytes DUP_LIST_KEY = Bytes.of("_dups");

    // The keys of all pages begin with the first of these, and sort before the second.
    private static final Bytes PAGE_PREFIX = Bytes.of("0");
    private static final Bytes PAGES_END = Bytes.of("1");

    /** The offset of the object in an encoded entry, which follows the structure's header and the kind of entry. */
    private static final int OBJECT_OFFSET = 10;

    private static final int LOAD_BATCH_SIZE = 1000;
    private static final int LOAD_BYTES_MAX = 4 << 20;
    /** The length in bytes of an encoded entry with a name of 128 bytes. */
    private static final long ORDINARY_ENTRY_BYTES = 320;
    /**
     * The average memory in bytes that an entry may use beyond that, for long names, snaps and op results. A PG log
     * that uses more is trimmed earlier.
     */
    private static final long EXTRA_BYTES_PER_ENTRY = 128;

    private static final long EXTRA_BYTES_MIN = 256 << 10;

    /** The most trimmed entries that stay stored for older dups, beyond twice the dups. It exceeds any page. */
    private static final int PINNED_ENTRIES_MAX = 1000;

    private static final int COPIED_REQUESTS_MAX = 10;

    private final PgMetaObject meta;
    private final Supplier<Limits> limits;
    private final EcRollbackRecords rollbacks;
    private final UndoneWrites undone;

    private RecordRing<PgLogEntry> entries = new RecordRing<>(PgLogEntry.CODEC, OBJECT_OFFSET);
    private LoggedRequests requests = new LoggedRequests(List.of());

    /** The number of dups, counted from the oldest, that are stored together under {@link #DUP_LIST_KEY}. */
    private int listedDups;
    /**
     * The version up to which entries are stored together under {@link #ENTRY_LIST_KEY}; zero if there is no such list.
     */
    private EVersion listedUpTo = EVersion.ZERO;
    /** The oldest version with which a stored page may end. */
    private EVersion firstPage = EVersion.ZERO;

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
        log.rebuild(List.of(), record.entries());
        log.tail = record.tail();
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
        return requests.dupCount();
    }

    /** Returns the newest entry that has changed an object, or null if there is none. */
    public @Nullable PgLogEntry latest(ObjectId object) {
        int index = entries.find(encode(object), at -> !PgLogEntry.isError(entries.encoded(at)));
        return index < 0 ? null : entries.get(index);
    }

    private static Bytes encode(ObjectId object) {
        return ObjectId.CODEC.toBytes(object);
    }

    /** Returns an object's version, or zero if the log has no entry for the object or it was deleted. */
    public EVersion versionOf(ObjectId object) {
        PgLogEntry latest = latest(object);
        return latest == null || latest.isDelete() ? EVersion.ZERO : latest.version();
    }

    /** Returns whether {@link #resultOf} knows a request. */
    public boolean hasResultOf(ReqId request) {
        return requests.contains(request) || requests.findCopied(request) != null;
    }

    /**
     * Returns the result of a request that was carried out before, or null if it is unknown. A resent request gets the
     * same reply.
     */
    public @Nullable LoggedResult resultOf(ReqId request) {
        PgLogDup own = requests.find(request);
        // The entry of a copy-from is the last resort, because it lacks the outputs of the request's operations.
        PgLogDup found = own != null ? own : requests.findCopied(request);
        if (found == null) {
            return null;
        }
        int index = entries.firstAfter(found.version(), 0) - 1;
        PgLogEntry entry = index < 0 ? null : entries.get(index);
        List<OpReturn> returns = entry != null && isOf(found, entry) ? entry.opReturns() : found.opReturns();
        return new LoggedResult(found.version(), found.userVersion(), found.returnCode(), returns);
    }

    private static boolean isOf(@Nullable PgLogDup result, PgLogEntry entry) {
        return result != null
                && result.reqId().equals(entry.reqId())
                && result.version().equals(entry.version());
    }

    /**
     * Returns the newest requests that were executed on an object or on the sources from which it was copied, newest
     * first, and at most ten. Ceph: get_object_reqids.
     */
    public List<ExtraReqId> recentRequests(ObjectId object) {
        List<ExtraReqId> found = new ArrayList<>();
        if (latest(object) != null) {
            entries.find(encode(object), at -> {
                PgLogEntry entry = entries.get(at);
                if (isOf(requests.find(entry.reqId()), entry)) {
                    found.add(new ExtraReqId(entry.reqId(), entry.userVersion(), entry.returnCode()));
                    found.addAll(entry.extraReqIds());
                }
                return found.size() >= COPIED_REQUESTS_MAX;
            });
        }
        return found.stream().limit(COPIED_REQUESTS_MAX).toList();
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
        requireAfter(head, record.entry());
        add(record.entry(), LogPage.decode(record.encoded()).entries());
        head = record.entry().version();
        meta.append(key(head), record.encoded());
    }

    private static void requireAfter(EVersion before, PgLogEntry entry) {
        if (entry.version().compareTo(before) <= 0) {
            throw new IllegalStateException("log entry " + entry.version() + " does not follow " + before);
        }
    }

    private void add(PgLogEntry entry, Bytes encoded) {
        if (entry.isLost()) {
            forgetLostRequests(entry);
        }
        entries.add(encoded);
        requests.add(entry);
    }

    /**
     * Forgets the requests of an object's versions that were marked lost, so that a client that resends such a request
     * has it executed again. Ceph replies as if it had been done. A lost object loses nothing up to its last deletion.
     */
    private void forgetLostRequests(PgLogEntry lost) {
        List<PgLogEntry> newestFirst = new ArrayList<>();
        eachAbout(lost.object(), lost.revertingTo(), at -> newestFirst.add(entries.get(at)));
        newestFirst.stream()
                .takeWhile(entry -> !(lost.isDelete() && entry.isDelete()))
                .forEach(requests::forget);
    }

    /** Passes the indexes of an object's entries after {@code since} to an action, the newest first. */
    private void eachAbout(ObjectId object, EVersion since, IntConsumer action) {
        int first = entries.firstAfter(since, 0);
        entries.find(encode(object), at -> {
            if (at >= first) {
                action.accept(at);
            }
            return at < first;
        });
    }

    /**
     * Returns the version up to which the log may be trimmed now, or the tail if trimming is not worthwhile. Entries up
     * to {@code complete} are not needed any more.
     */
    public EVersion trimTarget(EVersion complete) {
        Limits now = limits.get();
        int excess = Math.min(entries.size() - now.maxEntries, now.trimMax);
        long extraBytes = entries.bytes() + requests.copiedBytes() - ORDINARY_ENTRY_BYTES * entries.size();
        if (extraBytes > Math.max(EXTRA_BYTES_MIN, now.maxEntries * EXTRA_BYTES_PER_ENTRY)) {
            excess = Math.max(excess, Math.min(entries.size() / 4, now.trimMax));
        } else if (excess < now.trimMin && now.trimMin <= now.trimMax) {
            return tail;
        }
        int count = Math.min(excess, entries.firstAfter(complete, 0));
        return count <= 0 ? tail : entries.version(count - 1);
    }

    /** Removes the entries up to {@code to} and keeps their requests' results as dups. */
    public void trim(EVersion to) {
        if (to.compareTo(tail) <= 0) {
            return;
        }
        if (!undone.objects().isEmpty()) {
            entries.stream(0, entries.firstAfter(to, 0)).forEach(undone::trimmed);
        }
        tail = to.compareTo(head) <= 0 ? to : newestUpTo(to);
        meta.put(TAIL_KEY, EVersion.CODEC.toBytes(tail));
        retire();
        dropPages();
    }

    /** Removes the entries up to the tail from memory, and keeps the newest of their requests' results as dups. */
    private void retire() {
        entries.removeFirst(entries.firstAfter(tail, 0));
        requests.trimmed(tail);
        int dropped = requests.limitDups(limits.get().maxDups);
        if (listedDups > 0 && dropped >= listedDups) {
            meta.remove(DUP_LIST_KEY);
        }
        listedDups = Math.max(0, listedDups - dropped);
    }

    /**
     * Removes the stored pages of trimmed entries that no dup needs. The newest one stays, because it holds the PG's
     * statistics.
     */
    private void dropPages() {
        EVersion needed = listedDups < requests.dupCount() ? requests.dupVersion(listedDups) : tail;
        // Entries without requests, such as those of snap trimming, replace no dups. A list frees their pages.
        if (tail.version() - needed.version() > 2L * limits.get().maxDups + PINNED_ENTRIES_MAX
                && tail.compareTo(listedUpTo) > 0) {
            storeDupsAsList();
            needed = tail;
        }
        if (needed.compareTo(firstPage) > 0) {
            meta.removeRange(key(firstPage), key(needed));
            firstPage = needed;
        }
        if (needed.compareTo(listedUpTo) > 0 && !listedUpTo.equals(EVersion.ZERO)) {
            meta.remove(ENTRY_LIST_KEY);
            listedUpTo = EVersion.ZERO;
        }
    }

    /** Replaces the log's contents in memory. Keeps the newest of the dups, and none whose request has an entry. */
    private void rebuild(List<PgLogDup> dups, List<PgLogEntry> all) {
        entries = new RecordRing<>(PgLogEntry.CODEC, OBJECT_OFFSET);
        requests = new LoggedRequests(keptDups(dups, all));
        EVersion before = EVersion.ZERO;
        for (PgLogEntry entry : all) {
            requireAfter(before, entry);
            add(entry, PgLogEntry.CODEC.toBytes(entry));
            before = entry.version();
        }
    }

    private List<PgLogDup> keptDups(List<PgLogDup> dups, List<PgLogEntry> logged) {
        Set<ReqId> known = new HashSet<>(List.of(ReqId.NONE));
        logged.forEach(entry -> known.add(entry.reqId()));
        List<PgLogDup> newestFirst = new ArrayList<>(dups);
        newestFirst.sort(Comparator.comparing(PgLogDup::version).reversed());
        newestFirst.removeIf(dup -> !known.add(dup.reqId()));
        return newestFirst
                .subList(0, Math.clamp(limits.get().maxDups, 0, newestFirst.size()))
                .reversed();
    }

    /** Stores the whole PG log anew, as one list of entries and one list of dups. */
    public void storeAsLists() {
        meta.removeRange(PAGE_PREFIX, PAGES_END);
        firstPage = EVersion.ZERO;
        listedUpTo = size() == 0 ? EVersion.ZERO : entries.version(size() - 1);
        storeList(ENTRY_LIST_KEY, size(), entries.encodeList(size()));
        storeDupsAsList();
        meta.put(TAIL_KEY, EVersion.CODEC.toBytes(tail));
    }

    private void storeDupsAsList() {
        listedDups = requests.dupCount();
        storeList(DUP_LIST_KEY, listedDups, requests.encodeDups());
    }

    private void storeList(Bytes key, int count, Bytes list) {
        if (count == 0) {
            meta.remove(key);
        } else {
            meta.put(key, list);
        }
    }

    private void rewrite(List<PgLogDup> dups, List<PgLogEntry> all) {
        rebuild(dups, all);
        storeAsLists();
    }

    /** Returns the oldest entry that has changed an object after {@code since}, or null if there is none. */
    public @Nullable PgLogEntry firstAbout(ObjectId object, EVersion since) {
        int[] oldest = {-1};
        eachAbout(object, since, at -> oldest[0] = PgLogEntry.isError(entries.encoded(at)) ? oldest[0] : at);
        return oldest[0] < 0 ? null : entries.get(oldest[0]);
    }

    /** Returns the entries newer than {@code since}, oldest first. */
    public List<PgLogEntry> after(EVersion since) {
        return streamAfter(since).toList();
    }

    /** Decodes the entries newer than {@code since} as they are needed. The log must not change meanwhile. */
    public Stream<PgLogEntry> streamAfter(EVersion since) {
        return entries.stream(entries.firstAfter(since, 0), size());
    }

    public List<PgLogEntry> entries() {
        return entries.stream(0, size()).toList();
    }

    /**
     * Returns the entries newer than {@code since}, and all dups, for a message. The tail is an entry of this log, so
     * that a peer that asks with a version unknown here finds out where its log diverged. Ceph: copy_after.
     */
    public PgLogSlice copyAfter(EVersion since) {
        EVersion from = newestUpTo(since);
        return new PgLogSlice(head, from, after(from), head, tail, requests.dups());
    }

    /** Returns the newest {@code count} entries for a message. Ceph: copy_up_to. */
    public PgLogSlice copyNewest(int count) {
        return copyAfter(size() <= count ? tail : entries.version(size() - count - 1));
    }

    /** Returns the newest version in the log that is not above {@code version}, or the tail if there is none. */
    public EVersion newestUpTo(EVersion version) {
        int count = entries.firstAfter(version, 0);
        return count == 0 ? tail : entries.version(count - 1);
    }

    /** Returns the version of the newest entry that is older than {@code version}, or zero if there is none. */
    public EVersion newestBefore(EVersion version) {
        int count = entries.firstAfter(version, 0);
        count -= count > 0 && entries.version(count - 1).equals(version) ? 1 : 0;
        return count == 0 ? EVersion.ZERO : entries.version(count - 1);
    }

    /** Removes the entries newer than {@code to} and returns them, oldest first. */
    List<PgLogEntry> rewind(EVersion to) {
        List<PgLogEntry> taken = after(to);
        if (to.compareTo(head) < 0) {
            rewrite(requests.dups(), entries.stream(0, size() - taken.size()).toList());
        }
        head = to;
        return taken;
    }

    /** Adds older entries before the tail. */
    void prepend(EVersion newTail, List<PgLogEntry> older) {
        tail = newTail;
        rewrite(requests.dups(), concat(older, entries()));
    }

    /** Replaces the contents with another log's. Keeps the dups of both. */
    void replace(PgLogSlice other) {
        tail = other.tail();
        head = other.head();
        rewrite(concat(requests.dups(), other.dups()), other.entries());
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Sets the log's head (last_update), even if the log has no entry with that version. */
    void head(EVersion version) {
        head = version;
    }

    void mergeDups(List<PgLogDup> others) {
        // A log that has all the dups that it may keep has no use for older ones.
        boolean isFull = dupCount() > 0 && dupCount() >= limits.get().maxDups;
        EVersion oldest = isFull ? requests.dupVersion(0) : EVersion.ZERO;
        if (others.stream().anyMatch(dup -> dup.version().compareTo(oldest) >= 0 && !requests.contains(dup.reqId()))) {
            rewrite(concat(requests.dups(), others), entries());
        }
    }

    /**
     * Moves the entries for matching objects to another PG's log. That log also gets this one's head, tail and dups,
     * because trimmed requests may have been for any object. The caller stores both logs with {@link #storeAsLists}.
     * Ceph: split_out_child.
     */
    public void splitInto(PgLog child, Predicate<ObjectId> moves) {
        Map<Boolean, List<PgLogEntry>> moved =
                entries.stream(0, size()).collect(Collectors.partitioningBy(entry -> moves.test(entry.object())));
        List<PgLogDup> dups = requests.dups();
        rebuild(dups, moved.getOrDefault(false, List.of()));
        child.rebuild(dups, moved.getOrDefault(true, List.of()));
        rollbacks.splitInto(child.rollbacks, moves);
        undone.moveTo(child.undone, moves);
        child.head = head;
        child.tail = tail;
    }

    /**
     * Merges the logs of a PG merge's sources into this log. Afterwards this log has no entries, has the dups of all
     * the logs, and has {@code lastUpdate} as its head and tail. Ceph: PGLog::merge_from.
     */
    public void mergeFrom(List<PgLog> sources, EVersion lastUpdate) {
        trim(head);
        List<PgLogDup> all = new ArrayList<>(requests.dups());
        for (PgLog source : sources) {
            source.trim(source.head);
            source.undone.moveTo(undone, _ -> true);
            all.addAll(source.requests.dups());
        }
        head = lastUpdate;
        tail = lastUpdate;
        rewrite(all, List.of());
    }

    /**
     * Loads the PG log and the missing set from the pgmeta object.
     *
     * @param lastUpdate the log's head when the PG info was last stored
     * @return the fast info of the newest write; null if the stored PG info is up to date
     */
    public @Nullable PgFastInfo load(ObjectStore store, EVersion lastUpdate, MissingSet missing) {
        Map<Bytes, Bytes> first = store.omapValues(meta.collection(), meta.object(), List.of(TAIL_KEY, DUP_LIST_KEY));
        Bytes storedTail = first.get(TAIL_KEY);
        Bytes dups = first.get(DUP_LIST_KEY);
        tail = storedTail == null ? EVersion.ZERO : EVersion.CODEC.fromBytes(storedTail);
        requests = new LoggedRequests(dups == null ? List.of() : new Decoder(dups).list(PgLogDup.CODEC::decode));
        listedDups = requests.dupCount();
        head = lastUpdate; // the newest entry may be older, if a split moved later ones to another PG
        PgFastInfo newest = null;
        for (SortedMap<Bytes, Bytes> some = read(store, null); !some.isEmpty(); some = read(store, some.lastKey())) {
            for (Map.Entry<Bytes, Bytes> pair : some.entrySet()) {
                Bytes key = pair.getKey();
                Bytes value = pair.getValue();
                if (key.startsWith(EcRollbackRecords.PREFIX)) {
                    rollbacks.load(key, value);
                } else if (key.equals(EcRollbackRecords.SETTLED_KEY)) {
                    rollbacks.loadSettled(value);
                } else if (key.startsWith(UndoneWrites.PREFIX)) {
                    undone.load(key, value);
                } else if (key.equals(ENTRY_LIST_KEY)) {
                    listedUpTo = loadEntries(new Decoder(value).skip(Integer.BYTES));
                } else if (key.startsWith(PAGE_PREFIX)) {
                    LogPage page = LogPage.decode(value);
                    EVersion last = loadEntries(new Decoder(page.entries()));
                    if (last.compareTo(head) > 0) {
                        head = last;
                        newest = page.summary().isEmpty() ? null : PgFastInfo.CODEC.fromBytes(page.summary());
                    }
                }
            }
            missing.load(some);
        }
        retire();
        return newest;
    }

    /** Adds stored entries, and returns the version of the last one. */
    private EVersion loadEntries(Decoder in) {
        EVersion last = EVersion.ZERO;
        while (in.hasRemaining()) {
            Bytes encoded = in.structBytes();
            PgLogEntry entry = PgLogEntry.CODEC.fromBytes(encoded);
            last = entry.version();
            if (last.compareTo(tail) > 0) {
                add(entry, encoded);
            } else if (!requests.has(entry)) { // The list of dups may have it.
                add(
                        entry,
                        encoded.size() > ORDINARY_ENTRY_BYTES ? PgLogEntry.CODEC.toBytes(shortened(entry)) : encoded);
            }
        }
        return last;
    }

    /** Returns a trimmed entry without the large parts that only occupy memory until the whole log is loaded. */
    private static PgLogEntry shortened(PgLogEntry entry) {
        return entry.isClone() ? entry.withSnaps(List.of()) : entry.withResults(entry.returnCode(), List.of());
    }

    private SortedMap<Bytes, Bytes> read(ObjectStore store, @Nullable Bytes after) {
        return store.omap(meta.collection(), meta.object(), after, LOAD_BATCH_SIZE, LOAD_BYTES_MAX);
    }

    /** Returns the omap key of the page that ends with a version. The keys sort as the versions do. */
    public static Bytes key(EVersion version) {
        return Bytes.wrap(ByteBuffer.allocate(1 + Integer.BYTES + Long.BYTES)
                .put(PAGE_PREFIX.get(0))
                .putInt(version.epoch())
                .putLong(version.version())
                .array());
    }
}
