package io.spirula.mds.request;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.caps.CapCompatibilityRules;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.MdsSession;
import java.util.regex.Pattern;

/** Handles the opening of an existing inode. */
final class OpenOps {
    private static final Pattern SINCE_REEF = Pattern.compile("ceph version (1[89]|[2-9]\\d)\\.");

    private OpenOps() {}

    static RequestResult open(MdsRequest request) {
        ResolvedPath target = request.target();
        var args = (RequestArgs.Open) request.message.args();
        Long created = request.createdBefore;
        long own = request.createdIno();
        if (own == 0 && target.inode() == null) {
            return RequestResult.missing(target);
        }
        Inode inode = own == 0 ? target.existing() : request.inode(own);
        boolean showsName = request.op == MdsOp.CREATE || request.message.wantsDentry();
        ResolvedPath described = showsName && target.inode() == inode
                ? target
                : new ResolvedPath(null, Bytes.EMPTY, inode, target.snapshot());
        InodeAttributes now = inode.attributes();
        boolean truncates = args.has(RequestArgs.Open.TRUNCATE) && created == null;
        boolean writes = args.writes() || truncates;
        ErrnoException.unless(
                !args.has(RequestArgs.Open.DIRECTORY)
                        || now.isDirectory()
                        || now.owner().type() == ModeAndOwner.SYMLINK,
                Errno.ENOTDIR);
        ErrnoException.unless(!truncates || now.isFile(), now.isDirectory() ? Errno.EISDIR : Errno.EINVAL);
        ErrnoException.unless(!inode.isUnreachable() || target.snapshot() != InodeStat.HEAD, Errno.ESTALE);

        if (target.snapshot() != InodeStat.HEAD) {
            ErrnoException.unless(!writes, Errno.EROFS);
            return RequestResult.of(RequestResult.ReplyTiming.NONE, described);
        }

        request.readAttributes(inode, args.mask());
        if (truncates) {
            SetattrOps.prepareResize(request, inode);
            ModeAndOwner owner = SetattrOps.afterTruncation(request, inode);
            request.announce(target, null);
            request.tree.namespace().update(inode, null, a -> {
                SetattrOps.resize(request, inode, 0);
                a.setOwner(owner);
            });
        }
        return RequestResult.of(truncates ? RequestResult.ReplyTiming.FINAL : RequestResult.ReplyTiming.NONE, described)
                .offering(want(request, inode, args))
                .withExtra(own == 0 ? Bytes.EMPTY : new Encoder(8).u64(own).toBytes());
    }

    /** Adds the caps of an open mode to the client's wanted caps. Returns further cap bits to offer in the reply. */
    static int want(MdsRequest request, Inode inode, RequestArgs.Open args) {
        request.settleLater(inode);
        if (!inode.attributes().isFile() || request.isReplay()) {
            return 0;
        }
        if (request.session.countEarlyOpen(inode.attributes().layout()) && !inode.hasObjects()) {
            request.tree.namespace().save(inode);
            inode.markHasObjects();
        }
        Cap cap = request.coherence.caps().capOf(request.session, inode);
        cap.setWanted(cap.wanted() | CapCompatibilityRules.wantedFor(args));
        if (args.writes()) {
            cap.permitWrites(); // The file may have been moved since the client got the capability.
            cap.makeAuthoritative();
        }
        // With Ax a client changes the owner and the mode without asking.
        boolean mayChown =
                args.writes() && request.session.access().ignoresUsers() && !FsChangeHookInvoker.watch(inode);
        return mayChown && !buffersEncryption(request.session) ? CapBits.AUTH_EXCL : 0;
    }

    /**
     * Returns whether the client is libcephfs 18 or later. If such a client holds Ax, it sets {@code ceph.fscrypt.auth}
     * in its cache without a request, so the MDS has no chance to refuse that change.
     */
    private static boolean buffersEncryption(MdsSession session) {
        return SINCE_REEF
                .matcher(session.metadata().getOrDefault("ceph_version", ""))
                .lookingAt();
    }
}
