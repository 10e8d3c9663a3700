package io.spirula.mgr.volumes.client;

import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A CephFS directory as it was when it was looked up. The methods throw {@link CommandException} with the errno of the
 * metadata server.
 *
 * @param layout the layout of new files: the directory's own, or that of its nearest ancestor that has one
 */
public record CephFsDirectory(MdsClient client, String path, InodeStat stat, FileLayout layout) {
    public static final RequestArgs EVERYTHING = new RequestArgs.Getattr(CapBits.ANY_SHARED | CapBits.FILE_EXTEND);

    private static final int NAMES_MAX = 100_000;

    public static CephFsDirectory root(MdsClient client) {
        InodeStat stat = stat(client, FilePath.ROOT_INO);
        return new CephFsDirectory(client, "", stat, stat.layout());
    }

    /** Returns the current attributes of an inode. */
    private static InodeStat stat(MdsClient client, long ino) {
        return target(client.call(client.request(MdsOp.GETATTR, EVERYTHING, FilePath.of(ino))));
    }

    static InodeStat target(ClientReply reply) {
        return orMissing(reply.target(), Errno.textOf(Errno.ENOENT));
    }

    private void change(MdsOp op, RequestArgs args, FilePath target, FilePath second) {
        client.call(client.request(op, args, target, second, Bytes.EMPTY));
    }

    /**
     * Runs an action and returns true if it succeeds. Returns false if it fails with the given errno, and rethrows any
     * other error.
     */
    static boolean unless(int errno, Runnable action) {
        try {
            action.run();
            return true;
        } catch (CommandException r) {
            if (r.errno() != errno) {
                throw r;
            }
            return false;
        }
    }

    private FilePath entry(String name) {
        if (name.isEmpty() || name.equals(".") || name.equals("..") || name.contains("/")) {
            throw new CommandException(Errno.EINVAL, "'" + CommandInvocation.shown(name) + "' is not a valid name");
        }
        return FilePath.of(stat.ino(), name);
    }

    /** Returns a subdirectory, or null if there is none. */
    @Nullable
    CephFsDirectory find(String name) {
        List<InodeStat> found = new ArrayList<>();
        unless(
                Errno.ENOENT,
                () -> found.add(target(client.call(client.request(MdsOp.LOOKUP, EVERYTHING, entry(name))))));
        if (found.isEmpty() || !found.getFirst().isDirectory()) {
            return null;
        }
        InodeStat child = found.getFirst();
        if (child.cap().caps() == 0) { // The root of another rank's subtree comes from a replica, which may be stale.
            child = stat(client, child.ino());
        }
        return new CephFsDirectory(client, path + "/" + name, child, layoutOf(child));
    }

    /** Returns the directory at the end of a path of names, or null if one of them is missing. */
    @Nullable
    CephFsDirectory findBelow(String... names) {
        CephFsDirectory at = this;
        for (int i = 0; at != null && i < names.length; i++) {
            at = at.find(names[i]);
        }
        return at;
    }

    /** Returns the layout of new files in a subdirectory. */
    FileLayout layoutOf(InodeStat child) {
        return child.layout().pool() < 0 ? layout : child.layout();
    }

    /** Returns a subdirectory that must exist. */
    CephFsDirectory existing(String name) {
        return orMissing(find(name), path + "/" + name + " does not exist");
    }

    /** Returns a subdirectory, and creates it if it does not exist. */
    public CephFsDirectory make(String name, int mode) {
        CephFsDirectory made = find(name);
        if (made == null) {
            change(
                    MdsOp.MKDIR,
                    new RequestArgs.MknodMkdir(ModeAndOwner.DIRECTORY | mode, 0),
                    entry(name),
                    FilePath.NONE);
            made = find(name);
        }
        return orMissing(made, path + "/" + name + " was removed while it was being created");
    }

    /**
     * Returns the directory object for a subdirectory from a readdir reply. Its {@code path} is left empty to save
     * memory, because paths in a deep tree may be very long.
     */
    CephFsDirectory listed(InodeStat child) {
        return new CephFsDirectory(client, "", child, layout);
    }

    /** Returns the first {@code most} entries by name. */
    public SortedMap<Bytes, InodeStat> entries(int most) {
        return byName(entries().limit(most));
    }

    /**
     * Returns a lazy stream of all directory entries, which are read page by page because clients control their number
     * and size.
     */
    Stream<ReaddirPage.Entry> entries() {
        return list(MdsOp.READDIR, FilePath.of(stat.ino()));
    }

    /** Returns the names of the subdirectories, like {@link #entries()}. */
    Stream<String> directoryNames() {
        return entries().filter(e -> e.inode().isDirectory()).map(e -> e.name().utf8());
    }

    /** Returns the sorted names of all subdirectories. Refuses with E2BIG if they would take too much memory. */
    List<String> directories() {
        List<String> names = directoryNames().limit(NAMES_MAX + 1).sorted().toList();
        if (names.size() > NAMES_MAX) {
            throw new CommandException(Errno.E2BIG, path + " has more than " + NAMES_MAX + " directories");
        }
        return names;
    }

    /**
     * Returns the snapshots that were taken of this directory, by name. Omits the snapshots inherited from ancestor
     * directories, which CephFS lists with a leading underscore.
     */
    SortedMap<Bytes, InodeStat> snapshots() {
        return byName(list(MdsOp.LSSNAP, FilePath.of(stat.ino()))
                .filter(e -> !e.name().startsWith(Bytes.of("_"))));
    }

    /** Returns the entries that the directory had in a snapshot, like {@link #entries()}. */
    Stream<ReaddirPage.Entry> entriesIn(String snapshot) {
        return list(MdsOp.READDIR, snapshot(snapshot));
    }

    private Stream<ReaddirPage.Entry> list(MdsOp op, FilePath at) {
        return Stream.iterate(new ReaddirCursor(op, at), ReaddirCursor::hasNext, pages -> pages)
                .flatMap(pages -> pages.next(client).stream());
    }

    private static SortedMap<Bytes, InodeStat> byName(Stream<ReaddirPage.Entry> entries) {
        SortedMap<Bytes, InodeStat> all = new TreeMap<>();
        entries.forEach(e -> all.put(e.name(), e.inode()));
        return all;
    }

    /** Removes entries that are not directories. */
    public void unlink(Collection<Bytes> names) {
        client.send(names.stream()
                        .map(name -> client.request(MdsOp.UNLINK, RequestArgs.NONE, new FilePath(stat.ino(), name)))
                        .toList())
                .forEach(MdsClient::checked);
    }

    public void removeDirectory(Bytes name) {
        change(MdsOp.RMDIR, RequestArgs.NONE, new FilePath(stat.ino(), name), FilePath.NONE);
    }

    void rename(String name, CephFsDirectory to, String newName) {
        change(MdsOp.RENAME, RequestArgs.NONE, to.entry(newName), entry(name));
    }

    void symlink(String name, String target) {
        change(MdsOp.SYMLINK, RequestArgs.NONE, entry(name), FilePath.of(0, target));
    }

    void makeSnapshot(String name) {
        change(MdsOp.MKSNAP, RequestArgs.NONE, snapshot(name), FilePath.NONE);
    }

    /** Takes a snapshot with metadata. Ceph: SnapPayload. */
    void makeSnapshot(String name, Map<Bytes, Bytes> metadata) {
        Bytes payload = new Encoder()
                .struct(1, 1, out -> out.map(metadata, (key, o) -> o.bytes(key), (value, o) -> o.bytes(value)))
                .toBytes();
        client.call(client.request(MdsOp.MKSNAP, RequestArgs.NONE, snapshot(name), FilePath.NONE, payload));
    }

    void removeSnapshot(String name) {
        change(MdsOp.RMSNAP, RequestArgs.NONE, snapshot(name), FilePath.NONE);
    }

    FilePath snapshot(String name) {
        return FilePath.of(stat.ino(), "/" + entry(name).path().utf8());
    }

    void setOwnership(ModeAndOwner owner) {
        int mask = RequestArgs.Setattr.MODE | RequestArgs.Setattr.UID | RequestArgs.Setattr.GID;
        var args = new RequestArgs.Setattr(mask, owner, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, 0, 0);
        change(MdsOp.SETATTR, args, FilePath.of(stat.ino()), FilePath.NONE);
    }

    /** Returns the extended attributes whose names have a prefix, without the prefix. */
    SortedMap<String, String> attributes(String prefix) {
        SortedMap<String, String> found = new TreeMap<>();
        if (!stat.xattrs().isEmpty()) {
            SortedCollections.TEXTS.fromBytes(stat.xattrs()).forEach((name, value) -> {
                if (name.startsWith(prefix)) {
                    found.put(name.substring(prefix.length()), value);
                }
            });
        }
        return found;
    }

    void setAttribute(String name, String value) {
        client.call(client.setxattr(stat.ino(), name, Bytes.of(value)));
    }

    /** Removes the extended attributes whose names have a prefix. */
    void removeAttributes(String prefix) {
        attributes(prefix).keySet().forEach(key -> removeAttribute(prefix + key));
    }

    void removeAttribute(String name) {
        change(MdsOp.RMXATTR, RequestArgs.NONE, FilePath.of(stat.ino()), FilePath.of(0, name));
    }
}
