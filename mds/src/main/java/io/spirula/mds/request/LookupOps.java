package io.spirula.mds.request;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.LeaseStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.DamageTable;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.DirectoryFragment;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.RetryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Handles lookup, getattr, readdir and the lookups by inode number. */
final class LookupOps {
    private static final int PAGE_ENTRIES = 1024;
    private static final int PAGE_FRAGMENTS = 16;
    static final int PAGE_BYTES = 512 << 10;

    /**
     * The bytes of inode records that one readdir page may load from the metadata pool, unless many other inodes are
     * being read.
     */
    private static final long READ_BYTES = 5 << 20;

    private static final long BUSY_READ_BYTES = 64 << 10;
    private static final int PATIENT_READS = 32;

    /** An upper bound in bytes for an encoded readdir entry, without its parts of variable length. */
    private static final int ENTRY_BYTES = 360;

    record DentryRef(Bytes key, long ino) {}

    private LookupOps() {}

    static RequestResult lookup(MdsRequest request) {
        ResolvedPath target = request.target();
        Inode inode = target.inode();
        if (inode == null) {
            return RequestResult.missing(target);
        }
        read(request, target, ((RequestArgs.Getattr) request.message.args()).mask());
        // The reply has the inline data. With these bits the client opens and reads the file without another request.
        boolean hasData =
                inode.attributes().isFile() && inode.attributes().inline().isInline();
        return RequestResult.of(RequestResult.ReplyTiming.NONE, target)
                .offering(hasData ? CapBits.FILE_CACHE | CapBits.FILE_READ : 0);
    }

    static RequestResult getattr(MdsRequest request) {
        ResolvedPath target = request.target();
        read(request, target, ((RequestArgs.Getattr) request.message.args()).mask());
        return RequestResult.read(target.existing(), target.snapshot());
    }

    private static void read(MdsRequest request, ResolvedPath target, int mask) {

        if (target.snapshot() == InodeStat.HEAD) {
            request.readAttributes(target.existing(), mask);
        }
    }

    /** Handles the lookups with which an NFS server resolves file handles. */
    static RequestResult byNumber(MdsRequest request) {
        var args = (RequestArgs.LookupIno) request.message.args();
        Inode inode = request.base();
        long snapshot = request.op == MdsOp.LOOKUPINO && args.snap() > 0 ? args.snap() : InodeStat.HEAD;
        boolean exists = snapshot == InodeStat.HEAD
                ? !inode.isUnreachable()
                : request.tree.snapshots().get(snapshot) != null && inode.at(snapshot) != null;
        ErrnoException.unless(exists, Errno.ESTALE);
        if (request.op == MdsOp.LOOKUPINO || request.op == MdsOp.LOOKUPHASH) {
            request.awaitSnapshotSize(snapshot == InodeStat.HEAD ? null : inode);
            return RequestResult.read(inode, snapshot);
        }
        Inode parent = ErrnoException.ifNull(inode.parent(), inode.isRoot() ? Errno.EINVAL : Errno.ESTALE);
        if (request.op == MdsOp.LOOKUPPARENT) {
            return RequestResult.read(parent, InodeStat.HEAD);
        }
        long expected = request.message.path2().ino();
        ErrnoException.unless(expected == 0 || expected == parent.ino, Errno.ENOENT);
        return RequestResult.of(
                RequestResult.ReplyTiming.NONE,
                new ResolvedPath(parent, inode.links().getFirst().name(), inode, InodeStat.HEAD));
    }

    static RequestResult readdir(MdsRequest request) {
        var args = (RequestArgs.Readdir) request.message.args();
        ResolvedPath target = request.target();
        Inode directory = target.existing();
        ErrnoException.unless(directory.attributes().isDirectory(), Errno.ENOTDIR);
        read(request, target, CapBits.FILE_SHARED);
        Bytes last = request.message.path2().path();
        Bytes after = last.isEmpty() ? Directory.keyOf(args.offsetHash(), last) : Directory.keyOf(last);
        int most = args.maxEntries() > 0 ? Math.min(args.maxEntries(), PAGE_ENTRIES) : PAGE_ENTRIES;
        ErrnoException.unless(last.size() <= ResolvedPath.MAX_NAME_BYTES, Errno.ENAMETOOLONG);
        List<DentryRef> following = new ArrayList<>();
        boolean reachesEnd = collect(request, target, after, most + 1, following);
        List<DentryRef> page = affordable(request, following);
        awaitInodes(request, page);
        if (!request.tree.subtrees().servesAll()) {
            page.forEach(entry -> use(request, entry.ino, target.snapshot()));
        }
        if (target.snapshot() != InodeStat.HEAD) {
            page.forEach(entry -> request.awaitSnapshotSize(request.tree.cache().cached(entry.ino)));
        }
        List<DentryRef> readable = readable(request, target, page);
        boolean isLast = reachesEnd && page.size() == following.size();
        if (readable.isEmpty() && !isLast) { // Only the last page may be empty.
            request.comparedKey = page.getLast().key;
            request.server.scheduleLater(request);
            throw new RetryException();
        }
        // The client gets all names that have survived, and then the error in place of the end.
        boolean lacksNames =
                isLast && (hasOmittedName(request, target) || request.hasLostNames(directory, target.snapshot()));
        ErrnoException.unless(!lacksNames || !readable.isEmpty(), Errno.EIO);
        List<ReaddirPage.Entry> entries = new ArrayList<>(readable.size());
        long budget = pageBudget(args);
        for (DentryRef entry : readable) {
            Inode inode = requireNonNull(request.tree.cache().cached(entry.ino));
            Bytes name = Directory.nameOf(entry.key);
            budget -= entryBytes(name, inode.atOrNow(target.snapshot()));
            if (entries.size() == most || budget < 0 && !entries.isEmpty()) {
                break;
            }
            InodeStat stat = request.server.replies.entry(request.session, directory, inode, target.snapshot());
            entries.add(new ReaddirPage.Entry(name, LeaseStat.NONE, stat));
        }
        boolean ends = isLast && !lacksNames && entries.size() == readable.size();
        boolean fromStart = last.isEmpty() && args.offsetHash() == 0;
        int flags = ReaddirPage.HASH_ORDER
                | (!ends ? 0 : fromStart ? ReaddirPage.END | ReaddirPage.COMPLETE : ReaddirPage.END);
        var listing = new ReaddirPage(request.server.replies.dirStat(directory), flags, entries);
        Encoder out = new Encoder((entries.size() + 1) * ENTRY_BYTES).put(ReaddirPage.CODEC, listing);
        return RequestResult.read(directory, target.snapshot()).withExtra(out.toBytes());
    }

    /** Returns the dentries of a page whose inodes confirm them. The directory remembers that there were others. */
    private static List<DentryRef> readable(MdsRequest request, ResolvedPath target, List<DentryRef> page) {
        Inode directory = target.existing();
        boolean isHead = target.snapshot() == InodeStat.HEAD;
        List<DentryRef> readable = new ArrayList<>(page.size());
        for (DentryRef entry : page) {
            Inode inode = request.tree.cache().cached(entry.ino);
            if (inode == null) {
                request.tree.namespace().omit(directory, target.snapshot(), Directory.nameOf(entry.key));
                if (isHead) {
                    request.tree.damage().report(entry.ino, DamageTable.Kind.INODE, "a listing has left it out");
                } else {
                    request.reportSnapshotDamage(directory, target.snapshot());
                }
            } else if (isHead && inode.disowns(directory, Directory.nameOf(entry.key))) {
                directory.directory().reportDamage(request.tree.damage());
            } else {
                readable.add(entry);
            }
        }
        return readable;
    }

    /** Returns whether a directory has a dentry that a listing has left out and still cannot show. */
    private static boolean hasOmittedName(MdsRequest request, ResolvedPath target) {
        Bytes name = target.existing().directory().omittedName(target.snapshot());
        long ino = name == null ? 0 : request.find(target.existing(), name, target.snapshot());
        if (name == null || ino == 0) {
            return false;
        }
        List<DentryRef> omitted = List.of(new DentryRef(Directory.keyOf(name), ino));
        awaitInodes(request, omitted);
        use(request, ino, target.snapshot());
        return readable(request, target, omitted).isEmpty();
    }

    /** Returns the byte budget for the entries of one readdir reply. */
    static long pageBudget(RequestArgs.Readdir args) {
        return (args.maxBytes() > 0 ? Math.min(args.maxBytes(), PAGE_BYTES) : PAGE_BYTES) - 4096L;
    }

    static int entryBytes(Bytes name, InodeAttributes a) {
        return ENTRY_BYTES
                + name.size()
                + a.xattrs().size()
                + a.symlink().size()
                + a.inline().data().size();
    }

    /**
     * Adds up to {@code most} entries of a directory after the key {@code after} to {@code page}, as of a snapshot or
     * the head. Returns whether no further entry follows. Reads as few fragments as possible, but goes on until it has
     * an entry, because only the last page of a listing may be empty.
     */
    private static boolean collect(
            MdsRequest request, ResolvedPath target, Bytes after, int most, List<DentryRef> page) {
        Directory directory = target.existing().directory();
        boolean isHead = target.snapshot() == InodeStat.HEAD;
        Bytes from = request.comparedKey == null ? after : request.comparedKey;
        long mostBytes = request.settings.limits().fragmentBytes() / 2;
        long budget = mostBytes;
        for (DirectoryFragment fragment = directory.fragmentOf(from); fragment != null; fragment = fragment.next()) {
            if (isHead && fragment.nameCount() == 0 && directory.isFragmented()) {
                continue;
            }
            if (!page.isEmpty() && budget <= 0) {
                return false;
            }
            // A snapshot does not change, so the request need not read the fragments again that have nothing for it.
            if (page.isEmpty() && !isHead && fragment.startKey().compareTo(from) > 0) {
                request.comparedKey = fragment.startKey();
            }
            // A stream over the tail map would first count all remaining entries.
            for (Map.Entry<Bytes, Directory.Entry> entry :
                    request.entries(fragment).tailMap(from, false).entrySet()) {
                long ino = entry.getValue().at(target.snapshot());
                if (ino != 0 && page.add(new DentryRef(entry.getKey(), ino)) && page.size() == most) {
                    return false;
                }
            }
            budget -= Math.max(fragment.sizeBytes(), mostBytes / PAGE_FRAGMENTS);
        }
        return true;
    }

    /**
     * Returns the bytes of inode records that one readdir page may load. The budget shrinks if many reads are in
     * flight, or if a full cache keeps evicting the page's inodes.
     */
    static long readBudget(MdsRequest request) {
        return request.tree.cache().isReadingMany() || request.reads > PATIENT_READS ? BUSY_READ_BYTES : READ_BYTES;
    }

    private static List<DentryRef> affordable(MdsRequest request, List<DentryRef> entries) {
        InodeCache cache = request.tree.cache();
        long budget = readBudget(request);
        int count = 0;
        while (count < entries.size() && budget > 0) {
            budget -= cache.expectedBytes(entries.get(count++).ino);
        }
        return entries.subList(0, count);
    }

    /**
     * Checks that this rank may list a loaded inode in a readdir reply. The root of an exported subtree is listed from
     * its replica.
     */
    private static void use(MdsRequest request, long ino, long snapshot) {
        Inode inode = request.tree.cache().cached(ino);
        if (inode == null) {
            request.tree.cache().checkAuthority(ino);
        } else if (snapshot != InodeStat.HEAD || !request.tree.subtrees().isRoot(ino)) {
            request.tree.subtrees().check(inode);
        }
    }

    static void awaitInodes(MdsRequest request, List<DentryRef> page) {
        long missing = 0;
        for (DentryRef entry : page) {
            missing = request.tree.cache().prefetch(entry.ino) ? missing : entry.ino;
        }
        if (missing != 0) {
            request.reads++;
            request.inode(missing);
        }
    }
}
