package io.spirula.simulator.fs;

import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.message.cephfs.SnapRealm;
import io.spirula.simulator.SimulationFailure;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Checks an MDS reply against the requirements of the Linux kernel client. Source: mds_client.c and inode.c in Linux's
 * fs/ceph.
 */
final class KernelReplyChecker {
    private static final Set<MdsOp> WITH_EXTRA =
            EnumSet.of(MdsOp.GETFILELOCK, MdsOp.READDIR, MdsOp.LSSNAP, MdsOp.CREATE, MdsOp.GETVXATTR);

    private KernelReplyChecker() {}

    /** @throws SimulationFailure if the kernel would fail the call or warn */
    static void check(ClientRequest request, boolean wantsDentry, ClientReply reply) {
        if (request.op() == MdsOp.READDIR_SNAPDIFF || request.op() == MdsOp.FILE_BLOCKDIFF) {
            return; // Only libcephfs sends these.
        }
        expect(reply.extra().isEmpty() || WITH_EXTRA.contains(request.op()), "has extra bytes", request);
        InodeStat target = reply.target();
        if (target == null) {
            return;
        }
        expect(!wantsDentry || reply.dentry() != null, "lacks the name", request);
        expect(request.op() != MdsOp.OPEN || target.cap().caps() != 0, "has no capability", request);

        List<SnapRealm> realms = SnapRealm.TRACE.fromBytes(reply.snapTrace());
        expect(hasRealm(target, realms), "lacks the realm of its inode", request);
        if (request.args() instanceof RequestArgs.Readdir args) {
            List<ReaddirPage.Entry> entries =
                    ReaddirPage.CODEC.fromBytes(reply.extra()).entries();
            expect(args.maxEntries() <= 0 || entries.size() <= args.maxEntries(), "has too many entries", request);
            expect(entries.stream().allMatch(e -> hasRealm(e.inode(), realms)), "lacks an entry's realm", request);
        }
    }

    private static boolean hasRealm(InodeStat inode, List<SnapRealm> realms) {
        return inode.cap().id() == 0
                || realms.stream().anyMatch(realm -> realm.ino() == inode.cap().realm());
    }

    private static void expect(boolean condition, String otherwise, ClientRequest request) {
        if (!condition) {
            throw new SimulationFailure("the reply to " + request.op() + " " + request.path() + " " + otherwise);
        }
    }
}
