package io.spirula.mds.request;

import static io.spirula.common.message.cephfs.CapBits.*;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.DirStat;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.LeaseStat;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ExportPin;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.SnapshotTable;
import io.spirula.mds.state.VisibleXattrs;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds replies, and issues the capabilities and leases that they carry. */
final class ReplyBuilder {
    private static final int SHARED = PIN | ANY_SHARED;

    private final FileTree tree;
    private final RankClusterAccess cluster;
    private final Clock clock;
    private final CoherenceServices coherence;

    /**
     * The inode version of the last reply. It rises with each inode that is sent, also across failovers, so that a
     * client always accepts the latest one.
     */
    long version;

    ReplyBuilder(FileTree tree, RankClusterAccess cluster, Clock clock, CoherenceServices coherence) {
        this.tree = tree;
        this.cluster = cluster;
        this.clock = clock;
        this.coherence = coherence;
    }

    ClientReply build(MdsRequest request, RequestResult result, boolean safe) {
        ResolvedPath target = result.target();
        if (target == null || request.isReplay() || target.inode() == null && !showsParent(request.session, target)) {
            return bare(request.message, result.errno(), result.extra());
        }
        MdsSession session = request.session;
        Inode inode = target.inode();
        Cap held = inode == null ? null : session.capOn(inode.ino);
        if (held != null && result.effect() != RequestResult.ReplyTiming.NONE) {
            held.makeAuthoritative(); // The client must take the attributes that it has changed.
        }
        session.dependOn(Math.max(tree.snapshots().changedIn(), tree.namespace().inheritanceChangedIn()));
        return new ClientReply(
                request.message.tid(),
                request.message.code(),
                -result.errno(),
                cluster.mdsMap().epoch(),
                safe,
                !showsParent(session, target)
                        ? null
                        : dentry(session, target, result.effect() != RequestResult.ReplyTiming.NONE),
                inode == null ? null : stat(session, inode, target.snapshot(), SHARED | result.offered()),
                result.extra(),
                coherence.realms().encodedTrace(session, traced(session, target)));
    }

    /**
     * Returns the inode whose snap realms a reply describes, or null for the root's realm alone. The reply's
     * capabilities must have been issued.
     *
     * <p>Clients take a realm's parent even from an outdated trace. A reply without capabilities therefore names none,
     * so that no migration has to wait for it.
     */
    private @Nullable Inode traced(MdsSession session, ResolvedPath target) {
        return hasCap(session, target.inode())
                ? target.inode()
                : hasCap(session, target.parent()) ? target.parent() : null;
    }

    private boolean hasCap(MdsSession session, @Nullable Inode inode) {
        return inode != null
                && session.capOn(inode.ino) != null
                && tree.subtrees().serves(inode);
    }

    /**
     * Returns whether a reply includes the target's dentry and parent directory. It does not if the client may not read
     * the parent.
     */
    private static boolean showsParent(MdsSession session, ResolvedPath target) {
        return target.parent() != null
                && (target.snapshot() != InodeStat.HEAD || session.access().mayRead(target.directory()));
    }

    /** Returns a final reply that describes no inode. */
    ClientReply bare(ClientRequest request, int errno, Bytes extra) {
        int epoch = cluster.mdsMap().epoch();
        return new ClientReply(request.tid(), request.code(), -errno, epoch, true, null, null, extra, Bytes.EMPTY);
    }

    /**
     * Builds the dentry part of a reply. The client gets Fs to cache the whole directory, or a lease on this dentry if
     * several clients change the directory.
     */
    private ClientReply.Dentry dentry(MdsSession session, ResolvedPath target, boolean changed) {
        Inode directory = target.directory();
        boolean contended = clock.nanoTime() < directory.contendedUntilNanos();
        int offered = contended ? SHARED & ~FILE_SHARED : changed ? SHARED | FILE_EXCL : SHARED;
        // The reply has the realms above a file's primary link, and a new capability must not name another one.
        Inode inode = target.inode();
        boolean lacksRealm = inode != null
                && session.capOn(directory.ino) == null
                && !tree.realms().isInTrace(directory, inode);
        InodeStat stat = stat(session, directory, target.snapshot(), offered, lacksRealm ? null : directory);
        boolean leased =
                (stat.cap().caps() & FILE_SHARED) == 0 && inode != null && !directory.isReplica() && !lacksRealm;
        LeaseStat lease = leased ? coherence.leases().issue(session, target.link()) : LeaseStat.NONE;
        return new ClientReply.Dentry(stat, dirStat(directory), target.name(), lease);
    }

    /** Returns the dirfrag stat of a reply, which tells the client the rank for its requests in a directory. */
    DirStat dirStat(Inode directory) {
        return new DirStat(0, directory.isReplica() ? 0 : tree.subtrees().self);
    }

    /**
     * Builds the inode stat of a reply, for a snapshot or the head, and issues the offered cap bits that conflict with
     * no other client.
     */
    InodeStat stat(MdsSession session, Inode inode, long snapshot, int offered) {
        return stat(session, inode, snapshot, offered, inode);
    }

    /**
     * Builds the inode stat of a readdir entry. The reply's snap trace describes only the listed directory's snap
     * realms, so the entry must not name any other realm: libcephfs would write without snapshots, and the kernel would
     * warn. A file therefore gets the directory's realm, even if its primary link is elsewhere. An inode with its own
     * realm gets no capability.
     */
    InodeStat entry(MdsSession session, Inode directory, Inode inode, long snapshot) {
        return stat(session, inode, snapshot, SHARED, directory);
    }

    /**
     * Returns whether a kernel client must be forced to send a request before it opens a cached file for writing. The
     * MDS forces that by not marking the cap as authoritative. Without the request, the user's permissions would go
     * unchecked, or a read-only client would wait forever for write caps.
     *
     * <p>With a non-auth cap, the kernel accepts only the attributes whose cap bits a reply issues, so this requires
     * all shared bits. Source: ceph_open and ceph_fill_inode in Linux's fs/ceph.
     */
    private static boolean mustAskToWrite(Cap cap) {
        return !(cap.isWritable() && cap.session.access().ignoresUsers())
                && cap.inode.attributes().isFile()
                && cap.session.isKernel()
                && (cap.issued() & SHARED) == SHARED;
    }

    /** @param inRealm the inode whose snap realm the capability names, or null to issue no capability */
    private InodeStat stat(MdsSession session, Inode inode, long snapshot, int offered, @Nullable Inode inRealm) {
        InodeAttributes a = inode.atOrNow(snapshot);
        VisibleXattrs xattrs = VisibleXattrs.of(session, inode, a);
        InodeStat.CapGrant grant = new InodeStat.CapGrant(SHARED | FILE_CACHE | FILE_READ, 0, 0, 0, 0, 0, true);
        SnapshotTable.Snapshot taken = null;
        boolean hasOtherRealm = snapshot == InodeStat.HEAD
                && (inRealm == null || inode != inRealm && tree.realms().isRealm(inode));
        boolean served = tree.subtrees().serves(inode) && !hasOtherRealm;
        if (!served) {
            grant = InodeStat.CapGrant.NONE; // The client asks the inode's rank before it relies on the attributes.
        } else if (snapshot == InodeStat.HEAD) {
            Cap cap = coherence.caps().capOf(session, inode);
            coherence.caps().issueInReply(cap, offered);
            cap.setSentXattrVersion(xattrs.version());
            int migrateSeq = (int) tree.subtrees().clock();
            if (!mustAskToWrite(cap)) {
                cap.makeAuthoritative();
            }
            grant = new InodeStat.CapGrant(
                    cap.issued(),
                    cap.wanted(),
                    cap.id,
                    cap.seq(),
                    migrateSeq,
                    tree.realms().of(inRealm),
                    cap.isAuthoritative());
        } else if (inode.at(snapshot) != null && !inode.isAssumedIn(snapshot)) {
            taken = tree.snapshots().get(snapshot);
        }
        session.observe(inode);
        version = Math.max(version + 2, (long) cluster.mdsMap().epoch() << 40);
        String pin = a.policies().get(ExportPin.FIXED);
        return new InodeStat(
                inode.ino,
                snapshot,
                a.rdev(),
                served ? version : 0,
                xattrs.version(),
                grant,
                a.layout(),
                a.times(),
                a.size(),
                inode.maxSizeOf(session.id),
                a.owner(),
                a.linkCount(),
                a.files(),
                a.subdirectories(),
                a.share(),
                a.symlink(),
                xattrs.encoded(),
                session.inlineDataOf(inode, a),
                a.quota(),
                a.changeAttr(),
                pin == null ? -1 : Integer.parseInt(pin),
                taken == null ? Instant.EPOCH : taken.time(),
                taken == null ? Map.of() : taken.metadata());
    }
}
