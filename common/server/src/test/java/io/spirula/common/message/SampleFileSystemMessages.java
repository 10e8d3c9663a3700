package io.spirula.common.message;

import io.spirula.common.auth.caps.MdsCaps;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientLease;
import io.spirula.common.message.cephfs.ClientMetrics;
import io.spirula.common.message.cephfs.ClientQuota;
import io.spirula.common.message.cephfs.ClientReclaim;
import io.spirula.common.message.cephfs.ClientReclaimReply;
import io.spirula.common.message.cephfs.ClientReconnect;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientRequestForward;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.ClientSnap;
import io.spirula.common.message.cephfs.DirStat;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.LeaseStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.Quota;
import io.spirula.common.message.cephfs.RankMessage;
import io.spirula.common.message.cephfs.RecursiveStats;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.message.cephfs.SnapRealm;
import io.spirula.common.types.EntityAddrs;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Constructed messages of the file system's client protocol. */
final class SampleFileSystemMessages {
    private static final Instant TIME = Instant.ofEpochSecond(1_700_000_000, 5);
    private static final ModeAndOwner OWNER = new ModeAndOwner(ModeAndOwner.FILE | 0x1a4, 7, 8);
    private static final FileLayout LAYOUT = FileLayout.defaultIn(3).withNamespace(Bytes.of("space"));
    private static final FileLock LOCK = new FileLock(1, 2, 0, 4, 5, FileLock.SHARED);
    private static final RecursiveStats TREE = new RecursiveStats(1, 2, 3, 0, TIME);

    private SampleFileSystemMessages() {}

    static List<Message> all() {
        var inode = new InodeStat(
                1L << 40,
                InodeStat.HEAD,
                0,
                2,
                1,
                new InodeStat.CapGrant(0x155, 0, 9, 1, 2, 1, true),
                LAYOUT,
                FileTimes.at(TIME),
                FileSizeAndTruncation.EMPTY,
                4,
                OWNER,
                1,
                0,
                0,
                TREE,
                Bytes.EMPTY,
                Bytes.zeros(4),
                InlineData.NONE,
                Quota.NONE,
                6,
                -1,
                TIME,
                Map.of());
        var attributes = new ClientCaps.CapInodeAttributes(
                OWNER,
                1,
                2,
                Bytes.zeros(4),
                FileSizeAndTruncation.EMPTY,
                FileTimes.at(TIME),
                LAYOUT,
                InlineData.NONE,
                3,
                4,
                5);
        return List.of(
                ClientSession.requestOpen(Map.of("root", "/")),
                ClientSession.of(ClientSession.RENEWCAPS, 3),
                new ClientSession(
                        ClientSession.OPEN,
                        0,
                        TIME,
                        0,
                        Map.of(),
                        1,
                        MdsCaps.of("allow rw path=/a uid=1 gids=2, allow rw root_squash", "", null)
                                .capAuths()),
                request(MdsOp.SETATTR, new RequestArgs.Setattr(1, OWNER, TIME, Instant.EPOCH, TIME, 2, 3)),
                request(MdsOp.CREATE, new RequestArgs.Open(2, 0x1a4, FileLayout.NONE, 0)),
                request(MdsOp.SETFILELOCK, new RequestArgs.FileLockArgs(1, LOCK, true)),
                request(MdsOp.READDIR, new RequestArgs.Readdir(0, 1, 2, 1, 4)),
                new ClientReply(
                        1,
                        0x100,
                        0,
                        2,
                        true,
                        new ClientReply.Dentry(inode, DirStat.WHOLE, Bytes.of("a"), LeaseStat.NONE),
                        inode,
                        Bytes.EMPTY,
                        Bytes.EMPTY),
                new ClientCaps(
                        1,
                        ClientCaps.UPDATE,
                        new ClientCaps.CapState(1, 2, 3, 4, 5, 6, 7, 8),
                        9,
                        attributes,
                        10,
                        11,
                        12,
                        CallerCredentials.ROOT,
                        1),
                new ClientCapRelease(List.of(new ClientCapRelease.Item(1, 2, 3)), 4),
                new ClientLease(ClientLease.REVOKE, 1, 2, 3, Bytes.of("a")),
                new ClientReconnect(
                        List.of(new ClientReconnect.ReconnectedCap(
                                1, FilePath.of(1, "a"), 2, 3, 4, 5, List.of(LOCK), List.of(), 6)),
                        true),
                new ClientSnap(
                        ClientSnap.SPLIT,
                        5,
                        List.of(6L),
                        List.of(7L),
                        SnapRealm.TRACE.toBytes(List.of(new SnapRealm(5, 1, 2, 3, 4, List.of(4L), List.of(2L))))),
                new ClientQuota(1, TREE, new Quota(4, 5)),
                new ClientRequestForward(1, 2, 3),
                new ClientCaps(
                        0,
                        ClientCaps.IMPORT,
                        new ClientCaps.CapState(1, 2, 3, 4, 5, 6, 7, 0),
                        0,
                        attributes,
                        10,
                        11,
                        0,
                        CallerCredentials.ROOT,
                        0,
                        new ClientCaps.CapPeer(1, 2, 3, Bytes.of("realms"))),
                new RankMessage(Bytes.of("status")),
                new ClientMetrics(Bytes.zeros(4)),
                new ClientReclaim("a", 1),
                new ClientReclaimReply(0, 1, EntityAddrs.NONE));
    }

    private static ClientRequest request(MdsOp op, RequestArgs args) {
        return ClientRequest.of(
                1, op, CallerCredentials.ROOT, args, FilePath.of(1, "a/b"), FilePath.NONE, TIME, Bytes.EMPTY);
    }
}
