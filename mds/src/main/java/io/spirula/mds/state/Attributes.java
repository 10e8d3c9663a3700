package io.spirula.mds.state;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FileSize;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.Ownership;
import io.spirula.common.message.cephfs.Quota;
import io.spirula.common.message.cephfs.TreeStats;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The part of an inode that snapshots preserve. */
public final class Attributes {
    public static final Bytes NO_XATTRS = Bytes.zeros(4);

    public Ownership owner;
    public FileTimes times;
    public FileSize size = FileSize.EMPTY;
    public FileLayout layout = FileLayout.NONE;
    public int rdev;
    public int links = 1;
    public long changeAttr;
    public Bytes symlink = Bytes.EMPTY;

    /** An encoded map, as clients get it. */
    public Bytes xattrs = NO_XATTRS;

    public long xattrVersion = 1;
    public InlineData inline = InlineData.NONE;

    // The other fields concern directories only.
    public long files;
    public long subdirectories;
    public TreeStats tree = TreeStats.ZERO;
    public Quota quota = Quota.NONE;

    /** The attributes below {@code ceph.} that have no field of their own, by their full names. */
    public SortedMap<String, String> policies = Collections.emptySortedMap();

    public Attributes(Ownership owner, FileTimes times) {
        this.owner = owner;
        this.times = times;
    }

    public boolean isDirectory() {
        return owner.type() == Ownership.DIRECTORY;
    }

    public boolean isFile() {
        return owner.type() == Ownership.FILE;
    }

    /** Returns the inode's share of its ancestors' statistics. */
    public TreeStats share() {
        return isDirectory() ? tree : new TreeStats(size.bytes(), 1, 0, 0, times.ctime());
    }

    /** Records a change of the inode. */
    public void changed(Instant time) {
        times = times.changed(time);
        changeAttr++;
    }

    /** Records a change of the contents. */
    public void modified(Instant time) {
        times = times.modified(time);
        changeAttr++;
    }

    /** Returns the size of the parts that can be large. */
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

    static Attributes decode(History.Version version) {
        Attributes a = decode(new Decoder(version.value()));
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
                    .u32(links)
                    .u64(changeAttr)
                    .bytes(withBulk ? symlink : Bytes.EMPTY)
                    .bytes(withBulk ? xattrs : NO_XATTRS)
                    .u64(xattrVersion);
            out.put(InlineData.CODEC, withBulk ? inline : new InlineData(inline.version(), Bytes.EMPTY));
            if (isDirectory()) {
                out.u64(files).u64(subdirectories).put(TreeStats.CODEC, tree).put(Quota.CODEC, quota);
                out.map(policies, (k, o) -> o.string(k), (v, o) -> o.string(v));
            }
        });
    }

    public static Attributes decode(Decoder whole) {
        return whole.struct(1, (in, version) -> {
            Attributes a = new Attributes(
                    new Ownership(in.i32(), in.i32(), in.i32()),
                    new FileTimes(in.time(), in.time(), in.time(), in.time(), in.i32()));
            a.size = new FileSize(in.u64(), in.u64(), in.i32());
            a.layout = in.get(FileLayout.CODEC);
            a.rdev = in.i32();
            a.links = in.i32();
            a.changeAttr = in.u64();
            a.symlink = in.name();
            a.xattrs = in.name();
            a.xattrVersion = in.u64();
            a.inline = in.get(InlineData.CODEC);
            if (a.isDirectory()) {
                a.files = in.u64();
                a.subdirectories = in.u64();
                a.tree = in.get(TreeStats.CODEC);
                a.quota = in.get(Quota.CODEC);
                a.policies = new TreeMap<>(in.map(Decoder::string, Decoder::string));
            }
            return a;
        });
    }
}
