package io.spirula.mds.state;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.Quota;
import io.spirula.common.message.cephfs.RecursiveStats;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The part of an inode that snapshots preserve. Once the attributes belong to an inode, their setters may be called
 * only within {@link NamespaceMutator#update}, so that no change misses the snapshots, the statistics or the journal.
 */
public final class InodeAttributes {
    public static final Bytes NO_XATTRS = Bytes.zeros(4);

    private ModeAndOwner owner;
    private FileTimes times;
    private FileSizeAndTruncation size = FileSizeAndTruncation.EMPTY;
    private FileLayout layout = FileLayout.NONE;
    private int rdev;
    private int linkCount = 1;
    private long changeAttr;
    private Bytes symlink = Bytes.EMPTY;

    private Bytes xattrs = NO_XATTRS;

    private long xattrVersion = 1;
    private InlineData inline = InlineData.NONE;

    // The other fields concern directories only.
    private long files;
    private long subdirectories;
    private RecursiveStats tree = RecursiveStats.ZERO;
    private Quota quota = Quota.NONE;

    private SortedMap<String, String> policies = Collections.emptySortedMap();

    private boolean isReadOnly;

    public InodeAttributes(ModeAndOwner owner, FileTimes times) {
        this.owner = owner;
        this.times = times;
    }

    public ModeAndOwner owner() {
        return owner;
    }

    public void setOwner(ModeAndOwner owner) {
        checkWritable();
        this.owner = owner;
    }

    public FileTimes times() {
        return times;
    }

    public void setTimes(FileTimes times) {
        checkWritable();
        this.times = times;
    }

    public FileSizeAndTruncation size() {
        return size;
    }

    public void setSize(FileSizeAndTruncation size) {
        checkWritable();
        this.size = size;
    }

    public FileLayout layout() {
        return layout;
    }

    public void setLayout(FileLayout layout) {
        checkWritable();
        this.layout = layout;
    }

    public int rdev() {
        return rdev;
    }

    public void setRdev(int rdev) {
        checkWritable();
        this.rdev = rdev;
    }

    public int linkCount() {
        return linkCount;
    }

    void setLinkCount(int linkCount) {
        checkWritable();
        this.linkCount = linkCount;
    }

    public Bytes symlink() {
        return symlink;
    }

    public void setSymlink(Bytes symlink) {
        checkWritable();
        this.symlink = symlink;
    }

    /** Returns the extended attributes as an encoded map, as clients get them. */
    public Bytes xattrs() {
        return xattrs;
    }

    public void setXattrs(Bytes xattrs) {
        checkWritable();
        this.xattrs = xattrs;
    }

    public InlineData inline() {
        return inline;
    }

    public void setInline(InlineData inline) {
        checkWritable();
        this.inline = inline;
    }

    /** Returns the recursive statistics of a directory. Ceph: rstat. */
    public RecursiveStats tree() {
        return tree;
    }

    public void setTree(RecursiveStats tree) {
        checkWritable();
        this.tree = tree;
    }

    public Quota quota() {
        return quota;
    }

    public void setQuota(Quota quota) {
        checkWritable();
        this.quota = quota;
    }

    /**
     * Returns the policies of a directory by their full names: vxattrs such as {@code ceph.dir.pin} and
     * {@code ceph.dir.subvolume}. Layouts and quotas have their own fields. The map is immutable.
     */
    public SortedMap<String, String> policies() {
        return policies;
    }

    public void setPolicies(SortedMap<String, String> policies) {
        checkWritable();
        this.policies = Collections.unmodifiableSortedMap(new TreeMap<>(policies));
    }

    /** Replaces the extended attributes of an existing inode, and raises their version. */
    public void changeXattrs(Bytes encoded) {
        setXattrs(encoded);
        xattrVersion++;
    }

    public long xattrVersion() {
        return xattrVersion;
    }

    public long changeAttr() {
        return changeAttr;
    }

    /** Takes the change counter that a client has flushed, unless it is lower than the current one. */
    public void raiseChangeAttr(long flushed) {
        checkWritable();
        changeAttr = Math.max(changeAttr, flushed);
    }

    /** Returns the number of entries in a directory that are not directories. */
    public long files() {
        return files;
    }

    public long subdirectories() {
        return subdirectories;
    }

    /** Adds to {@link #files}. A negative number subtracts. */
    public void addFiles(long added) {
        checkWritable();
        files += added;
    }

    /** Adds to {@link #subdirectories}. A negative number subtracts. */
    public void addSubdirectories(long added) {
        checkWritable();
        subdirectories += added;
    }

    private void checkWritable() {
        Invariant.check(!isReadOnly, "the attributes of an inode change only within an update", owner);
    }

    void makeReadOnly() {
        isReadOnly = true;
    }

    /**
     * Makes these attributes writable while {@code mutation} runs. At any other time, the setters of an inode's
     * attributes must not be called.
     */
    void update(Consumer<InodeAttributes> mutation) {
        isReadOnly = false;
        mutation.accept(this);
        isReadOnly = true;
    }

    /**
     * Copies the xattrs from a replica's previous attributes, because ranks send each other attributes without xattrs.
     */
    void keepXattrsOf(InodeAttributes older) {
        xattrs = older.xattrs;
        xattrVersion = older.xattrVersion;
    }

    /**
     * Replaces the recursive statistics (rstat) directly, without {@link NamespaceMutator#update}. Used to propagate a
     * change to the ancestors of the changed inode.
     */
    void replaceTree(RecursiveStats sum) {
        tree = sum;
    }

    public boolean isDirectory() {
        return owner.type() == ModeAndOwner.DIRECTORY;
    }

    public boolean isFile() {
        return owner.type() == ModeAndOwner.FILE;
    }

    /** Returns what this inode contributes to its ancestors' recursive statistics. */
    public RecursiveStats share() {
        return isDirectory() ? tree : new RecursiveStats(size.bytes(), 1, 0, 0, times.ctime());
    }

    /** Sets the ctime and increments the change attribute. */
    public void changed(Instant time) {
        setTimes(times.changed(time));
        changeAttr++;
    }

    /** Sets the mtime and ctime and increments the change attribute. */
    public void modified(Instant time) {
        setTimes(times.modified(time));
        changeAttr++;
    }

    /** Returns the total size in bytes of the symlink target, the xattrs and the inline data. */
    int bulkBytes() {
        return symlink.size() + xattrs.size() - NO_XATTRS.size() + inline.data().size();
    }

    Bytes encodeBulk() {
        if (bulkBytes() == 0) {
            return Bytes.EMPTY;
        }
        Encoder out = new Encoder().bytes(symlink).bytes(xattrs).bytes(inline.data());
        return out.toBytes().compact();
    }

    static InodeAttributes decode(OldInodeOrDentryVersions.OldInodeOrDentry version) {
        InodeAttributes a = decode(new Decoder(version.value()));
        if (!version.bulk().isEmpty()) {
            Decoder in = new Decoder(version.bulk());
            a.symlink = in.name();
            a.xattrs = in.name();
            a.inline = new InlineData(a.inline.version(), in.name());
        }
        return a;
    }

    public void encode(Encoder whole, boolean withBulk) {
        whole.struct(1, 1, out -> {
            out.u32(owner.mode()).u32(owner.uid()).u32(owner.gid());
            out.time(times.ctime())
                    .time(times.mtime())
                    .time(times.atime())
                    .time(times.btime())
                    .u32(times.warpSeq());
            out.u64(size.bytes())
                    .u64(size.truncateSize())
                    .u32(size.truncateSeq())
                    .put(FileLayout.CODEC, layout);
            out.u32(rdev)
                    .u32(linkCount)
                    .u64(changeAttr)
                    .bytes(withBulk ? symlink : Bytes.EMPTY)
                    .bytes(withBulk ? xattrs : NO_XATTRS)
                    .u64(xattrVersion);
            out.put(InlineData.CODEC, withBulk ? inline : new InlineData(inline.version(), Bytes.EMPTY));
            if (isDirectory()) {
                out.u64(files)
                        .u64(subdirectories)
                        .put(RecursiveStats.CODEC, tree)
                        .put(Quota.CODEC, quota);
                out.map(policies, (k, o) -> o.string(k), (v, o) -> o.string(v));
            }
        });
    }

    public static InodeAttributes decode(Decoder whole) {
        return whole.struct(1, (in, version) -> {
            InodeAttributes a = new InodeAttributes(
                    new ModeAndOwner(in.i32(), in.i32(), in.i32()),
                    new FileTimes(in.time(), in.time(), in.time(), in.time(), in.i32()));
            a.size = new FileSizeAndTruncation(in.u64(), in.u64(), in.i32());
            a.layout = in.get(FileLayout.CODEC);
            a.rdev = in.i32();
            a.linkCount = in.i32();
            a.changeAttr = in.u64();
            a.symlink = in.name();
            a.xattrs = in.name();
            a.xattrVersion = in.u64();
            a.inline = in.get(InlineData.CODEC);
            if (a.isDirectory()) {
                a.files = in.u64();
                a.subdirectories = in.u64();
                a.tree = in.get(RecursiveStats.CODEC);
                a.quota = in.get(Quota.CODEC);
                a.setPolicies(new TreeMap<>(in.map(Decoder::string, Decoder::string)));
            }
            return a;
        });
    }

    /**
     * Returns a client's timestamp, or the current time if the timestamp is more than a day in the future. The rctime
     * of directories never goes back, so one wrong timestamp would stay in all ancestors.
     */
    public static Instant plausibleTime(Clock clock, Instant stated) {
        Instant now = clock.now();
        return stated.getEpochSecond() - now.getEpochSecond() > 86_400 ? now : stated;
    }
}
