package io.spirula.mds.state;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.EscapedUtf8;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.RecursiveStats;
import io.spirula.mds.store.InodeNumberTables;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.OmapTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An inode in the cache: its record in the inode table, and its use by clients and requests. */
public final class Inode implements Journal.Journalable {
    private static final int RECORD_VERSION = 7;

    /** The size of an inode's snapshot versions above which its xattrs and inline data may not change any more. */
    public static final long MAX_HISTORY_BYTES = 8 << 20;

    /**
     * The limit of the summed {@link #levelBytes} of the directories in one path. It allows 2,048 ordinary directories,
     * or fewer with large records.
     */
    public static final long MAX_PATH_WEIGHT_BYTES = 16 << 20;

    public static final String SUBVOLUME = "ceph.dir.subvolume";

    private static final int MAX_SHORT_PATH_CHARS = 8192;
    private static final int MAX_EXAMINED_LINKS = 16;
    private static final int LINK_BYTES = 320;
    private static final int LEVEL_BYTES = 8192;
    private static final int TOP_LEVELS = 8;
    private static final int TOP_LEVEL_BYTES = 1 << 20;
    private static final int PER_TABLE_BITS = 10;

    /** A directory entry that names the inode. */
    public record ParentDentry(long directory, Bytes name) {
        public ParentDentry {
            name = name.compact();
        }
    }

    /** The size up to which a client may have written without telling the server. Ceph: client_ranges. */
    public record ClientWriteRange(long client, long maxSize) {}

    /** The owner of a disowned range. The monitors give this global id to nobody. */
    private static final long NO_CLIENT = 0;

    /**
     * A restriction by which a waiting request keeps caps on an inode from being issued.
     *
     * @param fromOthers the cap bits that only the request's client may have
     * @param fromAll the cap bits that no client may have
     */
    public record CapRestriction(MdsSession session, int fromOthers, int fromAll) {
        public int forbids(Cap cap) {
            return cap.session == session ? fromAll : fromAll | fromOthers;
        }
    }

    public final long ino;

    // The fields of the stored record. NamespaceMutator and InodeCache keep the non-private ones consistent.
    private InodeAttributes attributes;
    OldInodeOrDentryVersions history;
    List<ParentDentry> links = List.of();

    /** The last path of a deleted inode, for permissions. */
    String formerPath = "";

    /** The id of the {@link ExportedSubtree} in which the inode was deleted, or 0. */
    long deletedIn;

    private List<ClientWriteRange> ranges = List.of();

    /** The oldest snapshot id that was free when a client last got Fw. No write follows the snapshots from there on. */
    long writableSince;

    private long truncateFrom;
    InheritedSnapshots inherited = InheritedSnapshots.ALL;

    /** The oldest snapshot id that was free when a repair restored the inode, or 0. */
    long restoredAt;

    boolean isCrossed;
    private boolean hasObjects;
    private boolean needsBacktrace;
    private boolean purged;

    /** The fragments of a directory, or null for any other inode. */
    @Nullable
    Directory directory;

    /**
     * The highest {@link #branchBytes} that any subdirectory of this directory has had: an upper bound for the summed
     * record sizes along any path below it.
     */
    long belowBytes;

    // The other fields are not stored.
    @Nullable
    Inode parent;

    boolean isReplica;
    long changedIn;
    long savedIn;
    long historyBytes;

    /** The client that would replay the newest change if it were lost, or null. */
    @Nullable
    MdsSession changedBy;

    /** The bytes of this inode's xattrs, history and list of fragments that the cache's size currently includes. */
    long countedBytes;

    @Nullable
    InodeMemoryCharge charges;

    /** Whether the journal is going to encode the inode, so that a change of its record will be stored. */
    boolean isDirty;

    private final List<Cap> caps = new ArrayList<>(1);
    private final List<CapRestriction> holds = new ArrayList<>(0);
    private final List<Runnable> waiters = new ArrayList<>(0);
    private int pins;
    private boolean hasDataOperation;
    private long contendedUntilNanos = Long.MIN_VALUE;
    private @Nullable CephxKeyResourceUsage lastWriter;
    private boolean stored;
    private boolean isInPurgeQueue;

    Inode(long ino, InodeAttributes attributes, OldInodeOrDentryVersions history) {
        this.ino = ino;
        this.attributes = attributes;
        attributes.makeReadOnly();
        this.history = history;
        if (attributes.isDirectory()) {
            setDirectory(new Directory(ino));
        }
    }

    void setDirectory(Directory fragments) {
        directory = fragments;
        fragments.inode = this;
    }

    public static OmapTable tableOf(long ino) {
        return new OmapTable(OmapTable.Kind.INODES, ino >>> PER_TABLE_BITS);
    }

    /** Returns the highest inode number that belongs to the inode table with the given id. */
    public static long lastIn(long table) {
        return ((table + 1) << PER_TABLE_BITS) - 1;
    }

    /** Returns the current attributes. {@link NamespaceMutator#update} changes them. */
    public InodeAttributes attributes() {
        return attributes;
    }

    /**
     * Updates a replica of another rank's inode with newer attributes from that rank. Keeps the xattrs, which are not
     * sent.
     */
    public void refreshReplica(InodeAttributes newer) {
        Invariant.check(isReplica, "only a copy takes attributes from another rank", this);
        newer.keepXattrsOf(attributes);
        newer.makeReadOnly();
        attributes = newer;
    }

    /** Updates the recursive statistics of a replica of another rank's inode. */
    public void refreshReplica(RecursiveStats newer) {
        Invariant.check(isReplica, "only a copy takes statistics from another rank", this);
        attributes.replaceTree(newer);
    }

    /**
     * Returns the inode's dentries. The first is the primary link, for paths and statistics. A deleted inode has none.
     */
    public List<ParentDentry> links() {
        return links;
    }

    /**
     * Returns whether the inode's record contradicts a dentry that refers to it, so that the dentry is outdated. A
     * replica and a file with many names are not examined.
     */
    public boolean disowns(Inode directory, Bytes name) {
        if (isReplica || links.size() > MAX_EXAMINED_LINKS) {
            return false;
        }
        for (ParentDentry link : links) {
            if (link.directory == directory.ino && link.name.equals(name)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the directory of the primary link, or null for the root and for a deleted inode. */
    public @Nullable Inode parent() {
        return parent;
    }

    /** Returns the fragments of this inode, which must be a directory. */
    public Directory directory() {
        return Objects.requireNonNull(directory);
    }

    /** Returns the size in bytes of the inode's older versions that snapshots contain. */
    public long historyBytes() {
        return historyBytes;
    }

    /** Returns whether this is a replica of another rank's inode. A replica may be out of date, and is never stored. */
    public boolean isReplica() {
        return isReplica;
    }

    /** Returns the journal batch of the newest change, apart from recursive statistics. */
    public long changedIn() {
        return changedIn;
    }

    /** Returns the newest journal batch that contains this inode's record. */
    public long savedIn() {
        return savedIn;
    }

    public List<ClientWriteRange> ranges() {
        return ranges;
    }

    public void setRanges(List<ClientWriteRange> ranges) {
        checkDirty();
        this.ranges = List.copyOf(ranges);
    }

    /**
     * Removes a client's max_size range. The inode need not be journaled: a stale range in the stored record only
     * causes a size recovery.
     */
    public void removeRange(long client) {
        ranges = ranges.stream().filter(range -> range.client != client).toList();
    }

    /** Makes a client's max_size range, if it has one, a range of no client, which only a size recovery removes. */
    public void disownRange(long client) {
        if (maxSizeOf(client) != 0) {
            ranges = ranges.stream()
                    .map(range -> range.client == client ? new ClientWriteRange(NO_CLIENT, range.maxSize) : range)
                    .toList();
        }
    }

    /** Returns the file's size before a truncation whose data has not been removed yet, or 0 if none is pending. */
    public long truncateFrom() {
        return truncateFrom;
    }

    public void setTruncateFrom(long sizeBytes) {
        checkDirty();
        truncateFrom = sizeBytes;
    }

    /** Returns whether the data pool may have objects of the file. */
    public boolean hasObjects() {
        return hasObjects;
    }

    public void markHasObjects() {
        checkDirty();
        hasObjects = true;
    }

    public boolean needsBacktrace() {
        return needsBacktrace;
    }

    public void setNeedsBacktrace(boolean needsBacktrace) {
        checkDirty();
        this.needsBacktrace = needsBacktrace;
    }

    /** Returns whether the data of a deleted inode has been removed. */
    public boolean isPurged() {
        return purged;
    }

    void markPurged() {
        Invariant.check(purged || isDeleted(), "only a deleted inode is purged", this);
        setRanges(List.of());
        purged = true;
    }

    private void checkDirty() {
        Invariant.check(isDirty, "a record changes only while the journal is going to store it", this);
    }

    /** Returns a read-only view of the capabilities on the inode. */
    public List<Cap> caps() {
        return Collections.unmodifiableList(caps);
    }

    void addCap(Cap cap) {
        caps.add(cap);
    }

    void removeCap(Cap cap) {
        Invariant.check(caps.remove(cap), "an inode has each capability that its session has", this);
    }

    /** Returns a read-only view of the cap restrictions that waiting requests have placed on this inode. */
    public List<CapRestriction> holds() {
        return Collections.unmodifiableList(holds);
    }

    public void addHold(CapRestriction hold) {
        holds.add(hold);
    }

    public void removeHold(CapRestriction hold) {
        Invariant.check(holds.remove(hold), "a hold ends once", this);
    }

    /** Adds a task that waits for a revocation or for an operation in the data pool. */
    public void addWaiter(Runnable task) {
        waiters.add(task);
    }

    public boolean hasWaiter(Runnable task) {
        return waiters.contains(task);
    }

    /** Removes all waiters, and runs each in a task of its own. */
    public void wakeWaiters(Reactor reactor) {
        waiters.forEach(reactor::execute);
        waiters.clear();
    }

    /** Keeps the inode in the cache until {@link #unpin}. Each cached child pins its parent. */
    public void pin() {
        pins++;
    }

    public void unpin() {
        Invariant.check(pins > 0, "each unpin follows a pin", this);
        pins--;
    }

    boolean isPinned() {
        return pins > 0;
    }

    /** Returns whether a child, a client, a request or a data operation needs the inode in the cache. */
    boolean isInUse() {
        return pins > 0 || !caps.isEmpty() || !holds.isEmpty() || !waiters.isEmpty() || hasDataOperation;
    }

    /** Returns whether a purge, a truncation or another operation on the file's objects is in flight. */
    public boolean hasDataOperation() {
        return hasDataOperation;
    }

    public void beginDataOperation() {
        Invariant.check(!hasDataOperation, "an inode has one data operation at a time", this);
        hasDataOperation = true;
    }

    public void endDataOperation() {
        Invariant.check(hasDataOperation, "a data operation ends once", this);
        hasDataOperation = false;
    }

    /**
     * Returns the time until which this directory counts as being changed by several clients. Until then, clients get
     * leases on single dentries instead of caching the whole directory.
     */
    public long contendedUntilNanos() {
        return contendedUntilNanos;
    }

    public void markContendedUntil(long nanos) {
        contendedUntilNanos = nanos;
    }

    /**
     * Returns the usage record of the cephx key that last changed or wrote the inode. That key is charged for work on
     * the file's objects, such as a purge.
     */
    public @Nullable CephxKeyResourceUsage lastWriter() {
        return lastWriter;
    }

    public void setLastWriter(CephxKeyResourceUsage account) {
        lastWriter = account;
    }

    public boolean isRoot() {
        return ino == FilePath.ROOT_INO;
    }

    /** Returns whether this directory is marked as the root of a {@linkplain #subvolume subvolume}. */
    public boolean isSubvolume() {
        return attributes.policies().containsKey(SUBVOLUME);
    }

    /**
     * Returns the root of the subvolume that contains this inode, or null. No new link and no rename crosses its
     * border, and only the root takes snapshots. If marks are nested, the outermost one counts. Ceph:
     * SnapRealm::get_subvolume_ino.
     */
    public @Nullable Inode subvolume() {
        Inode outermost = null;
        for (Inode at = this; at != null; at = at.parent) {
            outermost = at.isSubvolume() ? at : outermost;
        }
        return outermost;
    }

    /**
     * Returns whether a hard link may cross this directory's border, or a move may have taken an inode across it
     * together with snapshots. Otherwise the directory's snapshots contain only inodes whose names are all below it.
     * The root counts as crossed once a repair has placed names without knowing which borders they cross.
     */
    public boolean isCrossed() {
        return isCrossed;
    }

    /** Returns whether this directory's tree may have inodes that belong to snapshots of unrelated directories. */
    public boolean sharesInodes() {
        return isCrossed || nearest(this, at -> at.inherited.hasMoved()) != null;
    }

    /** Returns whether this is the root of a subvolume whose border no hard link crosses. */
    public boolean isIsolatedSubvolume() {
        return !isCrossed && isSubvolume();
    }

    public boolean isDeleted() {
        return links.isEmpty() && !isRoot();
    }

    /** Returns whether the inode has neither a name nor a capability, so that its data is removed or may be. */
    public boolean isUnreachable() {
        return purged || isDeleted() && caps.isEmpty();
    }

    /** Returns whether the inode is this directory or lies below it. */
    public boolean isIn(Inode ancestor) {
        Inode at = this;
        while (at != null && at != ancestor) {
            at = at.parent;
        }
        return at != null;
    }

    /** Returns the first inode from {@code start} upwards that passes a test, or null. */
    public static @Nullable Inode nearest(@Nullable Inode start, Predicate<Inode> test) {
        Inode at = start;
        while (at != null && !test.test(at)) {
            at = at.parent;
        }
        return at;
    }

    public String path() {
        return path(Integer.MAX_VALUE);
    }

    /**
     * Returns the inode's path. Stops at the first ancestor whose path is longer than {@code enoughChars}, and returns
     * that prefix.
     */
    String path(int enoughChars) {
        Deque<Inode> levels = new ArrayDeque<>();
        Inode at = this;
        for (Inode above = parent; above != null; at = above, above = at.parent) {
            levels.addFirst(at);
        }
        StringJoiner path = new StringJoiner("/", "/", "");
        while (!levels.isEmpty() && path.length() - 1 <= enoughChars) {
            path.add(EscapedUtf8.decode(levels.removeFirst().links.getFirst().name));
        }
        return at.isRoot() ? path.toString() : at.formerPath;
    }

    /** Returns a path unchanged, or cuts it back to an ancestor if it is too long to be stored. */
    public static String shortened(String path) {
        return path.length() <= MAX_SHORT_PATH_CHARS
                ? path
                : path.substring(0, path.lastIndexOf('/', MAX_SHORT_PATH_CHARS));
    }

    /**
     * Estimates the bytes by which xattrs, inline data, snapshot versions, hard links and fragments enlarge the inode's
     * record.
     */
    public long extraBytes() {
        return attributes.bulkBytes()
                + historyBytes
                + formerPath.length()
                + (long) Long.BYTES * inherited.prior().size()
                + (directory == null ? 0 : directory.extraBytes())
                + (long) LINK_BYTES * Math.max(0, links.size() - 1);
    }

    long memoryBytes() {
        return MdsSettings.ITEM_BYTES + countedBytes;
    }

    /**
     * Returns what this directory contributes to the size of a path, which {@link #MAX_PATH_WEIGHT_BYTES} limits: a
     * fixed amount plus its {@link #extraBytes}. The limit exists because each change loads and writes the records of
     * all ancestors.
     */
    public long levelBytes() {
        return LEVEL_BYTES + extraBytes();
    }

    /** Returns an upper bound for the summed {@link #levelBytes} of any path from this directory downwards. */
    public long branchBytes() {
        return levelBytes() + belowBytes;
    }

    /**
     * Returns whether this directory's record must not grow any more: it is large, and the records along a path through
     * it exceed {@link #MAX_PATH_WEIGHT_BYTES}. Directories near the root get a higher allowance, because unrelated
     * tenants share them.
     */
    boolean isOverweight() {
        if (!attributes.isDirectory() || extraBytes() <= LEVEL_BYTES / 2) {
            return false;
        }
        int depth = 0;
        long bytes = branchBytes();
        for (Inode at = parent; at != null; at = at.parent) {
            depth++;
            bytes += at.levelBytes();
        }
        return bytes > MAX_PATH_WEIGHT_BYTES && (depth >= TOP_LEVELS || extraBytes() > TOP_LEVEL_BYTES);
    }

    /** Returns the attributes in a snapshot or in {@link InodeStat#HEAD}, or null if the inode is not in it. */
    public @Nullable InodeAttributes at(long snapshot) {
        if (snapshot == InodeStat.HEAD || snapshot >= history.first()) {
            return attributes;
        }
        OldInodeOrDentryVersions.OldInodeOrDentry old = history.at(snapshot);
        return old == null ? null : InodeAttributes.decode(old);
    }

    /** Returns whether a repair has only assumed that a snapshot contains this inode, with its attributes unknown. */
    public boolean isAssumedIn(long snapshot) {
        return snapshot != InodeStat.HEAD && snapshot < restoredAt;
    }

    /** Returns the attributes in a snapshot, or the current ones if the inode is not in it. */
    public InodeAttributes atOrNow(long snapshot) {
        return Objects.requireNonNullElse(at(snapshot), attributes);
    }

    public boolean isInSnapshots() {
        return !history.versions().isEmpty();
    }

    public long maxSizeOf(long client) {
        for (ClientWriteRange range : ranges) {
            if (range.client == client) {
                return range.maxSize;
            }
        }
        return 0;
    }

    /**
     * Returns the file offset up to which RADOS objects may exist, including the clients' max_size and a pending
     * truncation.
     */
    public long extentBytes() {
        return ranges.stream()
                .mapToLong(ClientWriteRange::maxSize)
                .reduce(Math.max(attributes.size().bytes(), truncateFrom), Math::max);
    }

    /**
     * Returns whether a max_size range belongs to a client that has lost its capability without reporting the file's
     * size.
     */
    public boolean isAbandoned(ClientWriteRange range) {
        for (Cap cap : caps) {
            if (cap.session.id == range.client) {
                return false;
            }
        }
        return true;
    }

    public boolean needsRecovery() {
        if (ranges.size() > 8) { // The loop below is quadratic.
            Set<Long> holders = caps.stream().map(cap -> cap.session.id).collect(Collectors.toSet());
            return ranges.stream().anyMatch(range -> !holders.contains(range.client));
        }
        for (ClientWriteRange range : ranges) {
            if (isAbandoned(range)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether work in the data pool has to end before clients may use the file's contents. */
    public boolean mustWaitForData() {
        return truncateFrom > 0 || attributes.inline().isLeaving() || needsRecovery();
    }

    public boolean belongsInPurgeQueue() {
        return isDeleted() ? !purged : truncateFrom > 0 || needsBacktrace;
    }

    /** Returns whether a deleted inode is purged and in no snapshot, so that its record can be removed. */
    public boolean isGone() {
        return purged && !isInSnapshots();
    }

    @Override
    public void save(Journal journal) {
        isDirty = false;
        Bytes key = OmapTable.key(ino);
        if (!isGone()) {
            Encoder record = new Encoder(320).struct(RECORD_VERSION, RECORD_VERSION, this::encode);
            journal.put(tableOf(ino), key, record.toBytes());
        } else if (stored) {
            journal.remove(tableOf(ino), key);
        }
        stored = !isGone();
        if (belongsInPurgeQueue() && !isInPurgeQueue) {
            journal.put(InodeNumberTables.purgeQueueOf(ino), key, Bytes.EMPTY);
        } else if (isInPurgeQueue && !belongsInPurgeQueue()) {
            journal.remove(InodeNumberTables.purgeQueueOf(ino), key);
        }
        isInPurgeQueue = belongsInPurgeQueue();
    }

    /**
     * Encodes the attributes, without xattrs, symlink target and inline data, for the snapshot history. Returns no
     * bytes for a deleted inode.
     */
    Bytes encodeVersion() {
        Encoder out = new Encoder();
        if (!isDeleted()) {
            attributes.encode(out, false);
        }
        return out.toBytes();
    }

    private void encode(Encoder out) {
        attributes.encode(out, true);
        history.encode(out);
        out.list(links, (link, o) -> o.u64(link.directory).bytes(link.name)).bytes(EscapedUtf8.encode(formerPath));
        out.list(ranges, (range, o) -> o.u64(range.client).u64(range.maxSize));
        out.u64(truncateFrom).bool(hasObjects).bool(needsBacktrace).bool(purged);
        inherited.encode(out);
        out.u64(writableSince).u64(restoredAt).bool(isCrossed);
        history.encodeBulk(out);
        out.u64(deletedIn).u64(belowBytes);
        if (directory != null) {
            directory.encode(out);
        }
    }

    /**
     * Decodes a record of the inode table.
     *
     * @throws MalformedInput if the record is damaged
     */
    public static Inode decode(long ino, Bytes record) {
        return new Decoder(record).struct(RECORD_VERSION, (in, version) -> {
            if (version < RECORD_VERSION) {
                throw new MalformedInput("an inode record of the old version " + version);
            }
            Inode inode = new Inode(ino, InodeAttributes.decode(in), OldInodeOrDentryVersions.decode(in));
            inode.links = in.list(12, d -> new ParentDentry(d.u64(), d.name()));
            inode.formerPath = EscapedUtf8.decode(in.bytes());
            inode.ranges = in.list(16, d -> new ClientWriteRange(d.u64(), d.u64()));
            inode.truncateFrom = in.u64();
            inode.hasObjects = in.bool();
            inode.needsBacktrace = in.bool();
            inode.purged = in.bool();
            inode.inherited = InheritedSnapshots.decode(in);
            inode.writableSince = in.u64();
            inode.restoredAt = in.u64();
            inode.isCrossed = in.bool();
            inode.history = inode.history.withBulk(in);
            inode.deletedIn = in.u64();
            inode.belowBytes = in.u64();
            if (inode.directory != null) {
                long names = inode.attributes.files() + inode.attributes.subdirectories();
                inode.directory.decode(in);
                inode.directory.setDamaged(inode.directory.isDamaged() || inode.directory.nameCount() != names);
            }
            inode.historyBytes = inode.history.sizeBytes();
            inode.stored = true;
            inode.isInPurgeQueue = inode.belongsInPurgeQueue();
            inode.validate();
            return inode;
        });
    }

    /** Refuses a record that can be decoded, but that no MDS writes, and with which requests would crash or loop. */
    private void validate() {
        if (attributes.isFile() && !attributes.layout().isValid()) {
            throw new MalformedInput("a file with an invalid layout");
        }
        if (attributes.isDirectory() && links.size() > 1) {
            throw new MalformedInput("a directory with several names");
        }
        String pin = attributes.policies().get(ExportPin.FIXED);
        if (pin != null && !pin.matches("-?\\d{1,9}")) {
            throw new MalformedInput("an export pin that is not a rank");
        }
    }

    @Override
    public String toString() {
        return "0x" + Long.toHexString(ino);
    }
}
