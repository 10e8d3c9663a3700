package io.spirula.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mgr.volumes.client.CephFsDirectory;
import io.spirula.mgr.volumes.client.MdsClient;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** A CephFS directory with a file, links, attributes, a quota and a snapshot, and a subvolume of the manager. */
record FileSystemContents(DiskCluster cluster) implements Contents {
    private static final int FILE_SYSTEM = 1;
    private static final ModeAndOwner OWNER = new ModeAndOwner(0100640, 1000, 100);
    private static final Instant MODIFIED = Instant.parse("2020-02-03T04:05:06Z");

    @Override
    public void prepare() {
        cluster.rados().createPool("fs.meta");
        cluster.rados().createPool("fs.data");
        cluster.ceph("fs new home fs.meta fs.data");
    }

    @Override
    public void write(Round round) {
        try (MdsClient client = MdsClient.connect(cluster.clientConfig(), FILE_SYSTEM)) {
            CephFsDirectory top = CephFsDirectory.root(client).make(round.toString(), 0755);
            CephFsDirectory sub = top.make("sub", 0700);
            for (String name : List.of("file", "removed")) {
                call(top, MdsOp.MKNOD, new RequestArgs.MknodMkdir(OWNER.mode(), 0), name, FilePath.NONE, "");
            }
            int mask = RequestArgs.Setattr.UID
                    | RequestArgs.Setattr.GID
                    | RequestArgs.Setattr.SIZE
                    | RequestArgs.Setattr.MTIME;
            call(
                    top,
                    MdsOp.SETATTR,
                    new RequestArgs.Setattr(mask, OWNER, MODIFIED, MODIFIED, MODIFIED, 5000, 0),
                    "file",
                    FilePath.NONE,
                    "");
            InodeStat file = stat(top, "file");
            cluster.rados().ioCtx("fs.data").writeFull(firstObject(file), round.data("file", 5000));
            call(sub, MdsOp.LINK, RequestArgs.NONE, "hard", FilePath.of(file.ino()), "");
            call(top, MdsOp.SYMLINK, RequestArgs.NONE, "soft", FilePath.of(0, "sub/hard"), "");
            var set = new RequestArgs.Setxattr(0, 0);
            call(top, MdsOp.SETXATTR, set, "file", FilePath.of(0, "user.color"), "blue");
            call(top, MdsOp.SETXATTR, set, "", FilePath.of(0, "ceph.quota.max_files"), "77");
            call(top, MdsOp.MKSNAP, RequestArgs.NONE, "/before", FilePath.NONE, "");
            top.unlink(List.of(Bytes.of("removed")));
        }
        cluster.ceph("fs subvolume create home " + round + " --size 1000000");
        cluster.ceph("fs subvolume snapshot create home " + round + " nightly");
        if (round == Round.SETTLED) {
            cluster.program("tell mds.a flush journal");
        }
    }

    @Override
    public void checkAndChange(Round round) {
        try (MdsClient client = MdsClient.connect(cluster.clientConfig(), FILE_SYSTEM)) {
            CephFsDirectory top = CephFsDirectory.root(client).make(round.toString(), 0755);
            assertThat(top.entries(10).keySet()).map(Bytes::utf8).containsExactly("file", "soft", "sub");
            assertThat(top.stat().quota().maxFiles()).isEqualTo(77);
            InodeStat file = stat(top, "sub/hard");
            assertThat(file.ino()).isEqualTo(stat(top, "file").ino());
            assertThat(file.links()).isEqualTo(2);
            assertThat(file.owner()).isEqualTo(OWNER);
            assertThat(file.times().mtime()).isEqualTo(MODIFIED);
            assertThat(SortedCollections.TEXTS.fromBytes(file.xattrs())).containsEntry("user.color", "blue");
            assertThat(cluster.rados().ioCtx(file.layout().pool()).read(firstObject(file), 0, (int)
                            file.size().bytes()))
                    .isEqualTo(round.data("file", 5000));
            assertThat(stat(top, "soft").symlink().utf8()).isEqualTo("sub/hard");
            assertThat(stat(top, "/before/removed").links()).isOne();

            top.unlink(List.of(Bytes.of("file")));
            assertThat(stat(top, "sub/hard").links()).isOne();
            assertThat(stat(top, "/before/file").links()).isEqualTo(2);
        }
        assertThat(cluster.json("fs subvolume info home " + round)
                        .path("bytes_quota")
                        .asInt())
                .isEqualTo(1_000_000);
        cluster.ceph("fs subvolume snapshot rm home " + round + " nightly");
    }

    private static Bytes firstObject(InodeStat file) {
        return Bytes.of(Long.toHexString(file.ino()) + ".00000000");
    }

    private static InodeStat stat(CephFsDirectory base, String path) {
        return Objects.requireNonNull(call(base, MdsOp.GETATTR, CephFsDirectory.EVERYTHING, path, FilePath.NONE, "")
                .target());
    }

    /** Sends a request for a path below a directory. A path that begins with a slash begins with a snapshot's name. */
    private static ClientReply call(
            CephFsDirectory base, MdsOp op, RequestArgs args, String path, FilePath second, String data) {
        FilePath first = FilePath.of(base.stat().ino(), path);
        long tid = base.client().request(op, args, first).tid();
        return base.client()
                .call(ClientRequest.of(
                        tid, op, CallerCredentials.ROOT, args, first, second, Instant.now(), Bytes.of(data)));
    }
}
