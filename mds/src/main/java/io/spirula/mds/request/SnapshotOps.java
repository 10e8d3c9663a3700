package io.spirula.mds.request;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.cephfs.ClientSnap;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.LeaseStat;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RecursiveStats;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.ErrnoException;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.SnapshotTable;
import io.spirula.mds.state.SnapshotTable.Snapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles the requests on the directory {@code .snap}: mksnap, rmsnap, renamesnap and lssnap.
 *
 * <p>Moves and links into a directory wait while its snapshot is being taken. An operation fails with ETIMEDOUT if it
 * has waited for subtrees or clients for twice {@code mds_cap_revoke_eviction_timeout} plus five minutes.
 *
 * <p>For libcephfs 18 and newer, every {@code .snap} has the time at which any snapshot of the file system was last
 * made, renamed or removed, as far as the client has learned of that. NFS clients list it again when this time changes.
 */
final class SnapshotOps {
    private static final int MAX_NAME_BYTES = 240;
    private static final int MAX_METADATA_BYTES = 4096;

    /** The maximum number of snapshots in the file system. One record holds all of them. */
    private static final int MAX_SNAPSHOTS = 4096;

    /**
     * The maximum number of snapshots of a cephx key without {@code allow *}. A snapshot counts once more for each KiB
     * of its metadata.
     */
    private static final int MAX_PER_KEY = 512;

    private final RankClusterAccess cluster;

    SnapshotOps(RankClusterAccess cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the snapshots that appear in a directory's {@code .snap}, by name. As in Ceph, a snapshot of a present or
     * former ancestor is named {@code _NAME_INO}.
     */
    private static Map<Bytes, Snapshot> visible(MdsRequest request, Inode directory) {
        request.session.dependOn(request.tree.snapshots().changedIn());
        Map<Bytes, Snapshot> byName = new LinkedHashMap<>();
        for (long id : request.tree.realms().shownIn(directory)) {
            Snapshot snapshot = requireNonNull(request.tree.snapshots().get(id));
            if (snapshot.directory() == directory.ino) {
                byName.put(snapshot.name(), snapshot);
            } else if (directory.at(id) != null) {
                byName.put(
                        Bytes.concat(List.of(Bytes.of("_"), snapshot.name(), Bytes.of("_" + snapshot.directory()))),
                        snapshot);
            }
        }
        return byName;
    }

    static Snapshot find(MdsRequest request, Inode directory, Bytes name) {
        return ErrnoException.ifNull(visible(request, directory).get(name), Errno.ENOENT);
    }

    RequestResult list(MdsRequest request) {
        Inode directory = request.target().changeable();
        ErrnoException.unless(directory.attributes().isDirectory(), Errno.ENOTDIR);
        Bytes last = request.message.path2().path();
        List<ReaddirPage.Entry> entries = new ArrayList<>();
        Map<Bytes, Snapshot> visible = visible(request, directory);
        List<Bytes> names = List.copyOf(visible.keySet());
        int next = names.indexOf(last) + 1;
        int asked = ((RequestArgs.Readdir) request.message.args()).maxEntries();
        int most = asked > 0 ? asked : Integer.MAX_VALUE;
        for (long budget = LookupOps.PAGE_BYTES; next < names.size() && budget > 0 && entries.size() < most; next++) {
            Snapshot snapshot = requireNonNull(visible.get(names.get(next)));
            InodeStat stat = request.server.replies.stat(request.session, directory, snapshot.id(), 0);
            entries.add(new ReaddirPage.Entry(names.get(next), LeaseStat.NONE, stat));
            budget -= stat.xattrs().size() + XattrOps.sizeOf(snapshot.metadata());
        }
        int flags = next < names.size() ? 0 : last.isEmpty() ? ReaddirPage.END | ReaddirPage.COMPLETE : ReaddirPage.END;
        var listing = new ReaddirPage(request.server.replies.dirStat(directory), flags, entries);
        return RequestResult.read(directory, InodeStat.HEAD).withExtra(ReaddirPage.CODEC.toBytes(listing));
    }

    RequestResult make(MdsRequest request) {
        Inode directory = directory(request);
        Bytes name = newName(request, directory);
        SnapshotTable snapshots = request.tree.snapshots();
        Inode subvolume = directory.subvolume();
        ErrnoException.unless(
                cluster.mdsMap().has(MdsMap.ALLOW_SNAPS) && (subvolume == null || subvolume == directory), Errno.EPERM);
        ErrnoException.unless(
                snapshots.of(directory.ino).size() < request.settings.snapshotsPerDirectory(), Errno.EMLINK);
        ErrnoException.unless(snapshots.all().size() < MAX_SNAPSHOTS, Errno.EMLINK);
        ErrnoException.unless(request.session.access().allowsAll() || takenByKey(request) < MAX_PER_KEY, Errno.EMLINK);
        Map<Bytes, Bytes> metadata = metadata(request.message.data());
        request.recallAll(directory);
        request.freeze(directory);
        request.announce(new ResolvedPath(null, name, directory, InodeStat.HEAD), null);
        count(request, directory, 1);
        long id = nextId(request);
        boolean wasRealm = request.tree.realms().isRealm(directory);
        boolean hasOuterLinks =
                Inode.nearest(directory, at -> at.isCrossed() && (at == directory || at.isRoot())) != null;
        var snapshot = new Snapshot(
                id, directory.ino, name, request.time(), metadata, request.session.account.key, hasOuterLinks);
        snapshots.put(snapshot, request.time());
        request.coherence.realms().announceSnapshot(ClientSnap.CREATE, snapshot, directory, wasRealm);
        return RequestResult.of(RequestResult.ReplyTiming.FINAL, new ResolvedPath(null, name, directory, id));
    }

    private static long takenByKey(MdsRequest request) {
        return request.tree.snapshots().all().stream()
                .filter(snapshot -> snapshot.key().equals(request.session.account.key))
                .mapToLong(snapshot -> 1
                        + XattrOps.sizeOf(snapshot.metadata()) / 1024
                        + snapshot.metadata().size() / 16)
                .sum();
    }

    RequestResult remove(MdsRequest request) {
        Inode directory = directory(request);
        Snapshot snapshot = find(request, directory, name(request.message.path()));
        request.recallAll(directory);
        request.announce(new ResolvedPath(null, snapshot.name(), directory, InodeStat.HEAD), null);
        request.tree.snapshots().remove(snapshot, request.time());
        count(request, directory, -1);
        request.coherence.realms().announceSnapshot(ClientSnap.DESTROY, snapshot, directory, true);
        // libcephfs would take a directory in the reply for the removed inode, and cache its name as missing.
        return RequestResult.of(RequestResult.ReplyTiming.FINAL, null);
    }

    RequestResult rename(MdsRequest request) {
        ErrnoException.unless(
                request.message.path().ino() == request.message.path2().ino(), Errno.EINVAL);
        Inode directory = directory(request);
        Snapshot old = find(request, directory, name(request.message.path2()));
        Bytes name = newName(request, directory);
        request.recallAll(directory);
        var target = new ResolvedPath(null, name, directory, old.id());
        request.announce(target, new ResolvedPath(null, old.name(), directory, old.id()));
        count(request, directory, 0);
        var renamed =
                new Snapshot(old.id(), directory.ino, name, old.time(), old.metadata(), old.key(), old.hasOuterLinks());
        request.tree.snapshots().put(renamed, request.time());
        return RequestResult.of(RequestResult.ReplyTiming.FINAL, target);
    }

    private static Inode directory(MdsRequest request) {
        Inode directory = request.base();
        ErrnoException.unless(directory.attributes().isDirectory(), Errno.ENOTDIR);
        ErrnoException.unless(!directory.isDeleted(), Errno.ENOENT);
        ErrnoException.unless(!request.isReplay(), Errno.EINVAL);
        return directory;
    }

    private static Bytes name(FilePath path) {
        ErrnoException.unless(path.path().size() <= ResolvedPath.MAX_PATH_BYTES, Errno.ENAMETOOLONG);
        List<Bytes> names = path.components();
        Bytes name = names.isEmpty() ? Bytes.EMPTY : names.getLast();
        ErrnoException.unless(!name.isEmpty() && name.get(0) != '_', Errno.EINVAL);
        return name;
    }

    private static Bytes newName(MdsRequest request, Inode directory) {
        Bytes name = name(request.message.path());
        ErrnoException.unless(name.size() <= MAX_NAME_BYTES, Errno.EINVAL);
        CreateOps.checkName(name);
        ErrnoException.unless(!visible(request, directory).containsKey(name), Errno.EEXIST);
        return name;
    }

    private static Map<Bytes, Bytes> metadata(Bytes payload) {
        ErrnoException.unless(payload.size() <= MAX_METADATA_BYTES, Errno.E2BIG);
        try {
            return payload.isEmpty()
                    ? Map.of()
                    : new Decoder(payload).struct(1, (in, v) -> in.map(Decoder::name, Decoder::name));
        } catch (MalformedInput e) {
            throw new ErrnoException(Errno.EINVAL);
        }
    }

    /**
     * Updates a directory's snapshot count and ctime. In libcephfs 16 and the kernel, {@code .snap} shares the new
     * ctime.
     */
    private static void count(MdsRequest request, Inode directory, int added) {
        var change = new RecursiveStats(0, 0, 0, added, request.time());
        request.tree.namespace().update(directory, null, now -> {
            now.setTree(now.tree().plus(change));
            now.changed(request.time());
        });
    }

    /** Returns a new snapshot id that no data pool has used, not even before it belonged to this file system. */
    private long nextId(MdsRequest request) {
        long last = request.tree.snapshots().seq();
        for (long id : cluster.mdsMap().dataPools()) {
            PgPool pool = cluster.osdMap().pool(id);
            last = Math.max(last, pool == null ? 0 : pool.snapContext().sequence());
        }
        return last + SnapshotTable.SEQ_STEP;
    }
}
