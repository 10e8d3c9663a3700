package io.spirula.host.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.auth.Keyring;
import io.spirula.common.config.ConfigException;
import io.spirula.common.kms.SealedText;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.store.AtomicFile;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.common.store.FileSystemEntries;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.IpNetwork;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.mon.store.EncryptedStore;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.RocksKeyValueStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory that a server uses as a disk. It has the label, an OSD's directory, perhaps a monitor's, and the files
 * for clients. Every method that does I/O may hang with the disk, so each disk has threads of its own.
 *
 * <p>A server's home is such a directory without an OSD. It has the layout of Ceph's {@code /var/lib/ceph}.
 */
public final class DiskDirectory {
    private static final String LABEL = "spirula.label";
    private static final String REMOVED = "spirula.removed";
    private static final String LOCK = "spirula.lock";
    private static final String REPLACE = "spirula.replace";
    private static final String ADDRESSES = "spirula.addresses";
    private static final String CONF = "ceph.conf";
    private static final String KEYRING = "ceph.client.admin.keyring";
    private static final String STORE = "store.db";

    /** A monitor's directory while it is created or deleted, so that a crash leaves a whole one or none. */
    private static final String PARTIAL_MONITOR = "mon.partial";

    private static final Set<String> OWN_FILES = Set.of("osd", "mon", PARTIAL_MONITOR, CONF, KEYRING);

    /** The beginnings of the names that an unfinished claim leaves on an empty disk. */
    private static final List<String> IGNORED = List.of(LOCK, REPLACE, ADDRESSES, LABEL + ".");

    private static final Path MEMORY = Path.of("/dev/shm");
    private static final int FILE_BYTES_MAX = 64 << 10;

    private final Path path;

    /** The name of the host if this is its home, and otherwise null. */
    private volatile @Nullable String home;

    private @Nullable FileChannel lock;
    private volatile @Nullable Path keyringInMemory;

    public DiskDirectory(Path path) {
        this.path = path.toAbsolutePath();
    }

    /** Returns a directory that becomes the home of a host, unless it has a label already. */
    public static DiskDirectory home(Path path, String host) {
        DiskDirectory directory = new DiskDirectory(path);
        directory.home = host;
        return directory;
    }

    /** Returns whether this is a home, as of the last {@link #examine}. */
    public boolean isHome() {
        return home != null;
    }

    public Path path() {
        return path;
    }

    public Path osd() {
        return path.resolve("osd");
    }

    public Path monitor() {
        return home == null ? path.resolve("mon") : path.resolve("mon/ceph-" + home);
    }

    public Path conf() {
        return path.resolve(CONF);
    }

    /**
     * Returns the file with which an operator offers an empty disk as a replacement, and in which the server refuses.
     */
    public Path replacementRequest() {
        return path.resolve(REPLACE);
    }

    /** Tells the directory's server where hosts are now, for a time in which no quorum can. */
    public void announce(Map<String, String> addresses) throws IOException {
        Path file = path.resolve(ADDRESSES);
        write(
                file,
                addresses.entrySet().stream()
                        .map(host -> host.getKey() + " " + host.getValue() + "\n")
                        .collect(Collectors.joining()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--")); // Root may have written it.
    }

    /** Returns the addresses of {@link #announce} by the names of their hosts. */
    public Map<String, String> announced() throws IOException {
        return read(path.resolve(ADDRESSES))
                .orElse("")
                .lines()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length == 2 && IpNetwork.literal(words[1]) != null)
                .collect(Collectors.toMap(words -> words[0], words -> words[1], (first, _) -> first));
    }

    public void forgetAnnounced() throws IOException {
        if (Files.exists(path.resolve(ADDRESSES))) {
            Files.delete(path.resolve(ADDRESSES));
        }
    }

    /** Returns a copy in memory of the store of the disk's monitor, and changes no file. */
    public KeyValueStore copyMonitor(SealedText secrets) {
        return EncryptedStore.open(
                RocksKeyValueStore.copy(monitor().resolve(STORE)), secrets.wrapping(), secrets.random());
    }

    /** Looks at the directory, and changes nothing. */
    public DiskContents examine() {
        try {
            Optional<String> label = read(path.resolve(LABEL));
            if (label.isPresent()) {
                DiskLabel found = DiskLabel.decode(label.get());
                home = found.isHome() ? found.membership().host() : null;
                return new DiskContents.Labeled(found);
            }
            Optional<String> former = read(path.resolve(REMOVED));
            if (former.isPresent()) {
                return new DiskContents.Removed(DiskLabel.decode(former.get()));
            }
            List<String> names = isHome() ? List.of() : names();
            if (!names.isEmpty()) {
                return OWN_FILES.containsAll(names)
                        ? new DiskContents.Unusable("it has '" + names.getFirst() + "', but no label")
                        : new DiskContents.Foreign(names.getFirst());
            }
            return MountCheck.ofProcess()
                    .missingFromFstab(path)
                    .<DiskContents>map(DiskContents.Unusable::new)
                    .orElse(new DiskContents.Empty());
        } catch (AccessDeniedException e) {
            return new DiskContents.Unusable("this user may not read " + e.getFile());
        } catch (IOException | UncheckedIOException e) {
            return new DiskContents.Unusable(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns whether this empty directory is in the root file system, while the cluster knows its disk on another
     * device. That disk is then not mounted.
     */
    public boolean isMountPointOf(KnownDisk old) throws IOException {
        return old.path().equals(toString())
                && MountCheck.ofProcess().isInRootFileSystem(path)
                && !old.device().equals(Devices.under(MountCheck.existingPart(path)));
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !FileSystemEntries.includes(name)
                            && IGNORED.stream().noneMatch(name::startsWith))
                    .limit(OWN_FILES.size() + 1L)
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /** Returns the start of a text file, or nothing if there is no such file. */
    public static Optional<String> read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new String(in.readNBytes(FILE_BYTES_MAX), UTF_8));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Replaces a file durably, unless it has the text already. Only this user can read it. */
    public static void write(Path file, String text) throws IOException {
        if (!read(file).equals(Optional.of(text))) {
            AtomicFile.write(file, out -> out.write(text.getBytes(UTF_8)));
        }
    }

    public void write(DiskLabel label) throws IOException {
        write(path.resolve(LABEL), label.encode());
    }

    /** Creates the directory if it is missing, and labels it. */
    public void claim(DiskLabel label) throws IOException {
        Files.createDirectories(path);
        if (path.toFile().getTotalSpace() == 0) {
            throw new IOException("its file system reports no size");
        }
        lock();
        write(label);
        Files.deleteIfExists(replacementRequest());
        DirectoryFsync.sync(path);
    }

    /**
     * Keeps other processes out until {@link #unlock}.
     *
     * @throws ConfigException if another process uses the disk, or another user owns it
     */
    public void lock() throws IOException {
        if (lock == null) {
            Path label = path.resolve(LABEL);
            if (Files.exists(label) && !isOwnerOfNewFiles(Files.getOwner(label))) {
                // Files that root created here would keep the server's own user from starting.
                throw new ConfigException(path + " belongs to the user " + Files.getOwner(label)
                        + ": run this command as that user, or change the owner");
            }
            FileChannel file =
                    FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                if (file.tryLock() == null) {
                    throw new ConfigException(path + " is in use by another process: stop the server that runs on it");
                }
            } catch (IOException | RuntimeException e) {
                file.close();
                throw e;
            }
            lock = file;
        }
    }

    /** Returns whether the files that this process creates here get this owner, which a file server may choose. */
    private boolean isOwnerOfNewFiles(UserPrincipal owner) throws IOException {
        if (owner.equals(Files.getOwner(Path.of("/proc/self")))) {
            return true;
        }
        if (!Files.isWritable(path)) {
            return false;
        }
        Path probe = Files.createTempFile(path, LABEL + ".", ".partial");
        try {
            return owner.equals(Files.getOwner(probe));
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    /** Closes the lock's file, which would keep the disk from being unmounted. */
    public void unlock() throws IOException {
        FileChannel held = lock;
        lock = null;
        if (held != null) {
            held.close();
        }
    }

    /**
     * Writes the files with which Ceph's and Spirula's programs reach the cluster as its administrator. With a wrapping
     * key, the keyring is in memory and not on the disk.
     */
    public void writeClientFiles(DiskLabel label, Keyring admin, WrappingKey wrapping, Map<String, String> options)
            throws IOException {
        Membership membership = label.membership();
        Path keyring = path.resolve(KEYRING);
        if (wrapping.isNone()) {
            write(keyring, admin.print());
        } else {
            keyring = writeInMemory("spirula-" + label.uuid() + "-", admin);
        }
        StringBuilder more = new StringBuilder();
        options.forEach(
                (name, value) -> more.append("\n").append(name).append(" = ").append(escaped(value)));
        write(conf(), """
                # spirula server replaces this file when the monitors change.
                [global]
                fsid = %s
                mon_host = %s

                [client.admin]
                keyring = %s,/etc/ceph/%s
                """.formatted(
                        membership.fsid(), membership.monHost() + more, escaped(keyring.toString()), KEYRING));
    }

    /** Returns a value as a ceph.conf needs it. */
    public static String escaped(String value) {
        return value.replaceAll("[\\\\#;]", "\\\\$0");
    }

    /** Replaces this user's files with a prefix by one whose name no other user can take in advance. */
    private Path writeInMemory(String prefix, Keyring keyring) throws IOException {
        Path file = Files.createTempFile(MEMORY, prefix, ".keyring");
        keyringInMemory = file;
        Files.writeString(file, keyring.print());
        try (DirectoryStream<Path> earlier = Files.newDirectoryStream(MEMORY, prefix + "*")) {
            for (Path other : earlier) {
                if (!other.equals(file)
                        && Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(file))) {
                    Files.deleteIfExists(other);
                }
            }
        }
        return file;
    }

    /** Returns whether the keyring in memory is gone, as happens when its owner logs out. */
    public boolean hasLostKeyring() {
        Path file = keyringInMemory;
        return file != null && Files.notExists(file);
    }

    /** Deletes the keyring in memory. Does not touch the disk. */
    public void forgetKeyring() throws IOException {
        Path file = keyringInMemory;
        keyringInMemory = null; // Otherwise it counts as lost, and is written again.
        if (file != null) {
            Files.deleteIfExists(file);
        }
    }

    public Path osdKeyring() {
        return osd().resolve("keyring");
    }

    /** Deletes the administrator's keyring, and what interrupted writes may have left of other keys. */
    public void deletePlainKeys() throws IOException {
        DirectoryTreeDeleter.delete(monitor().resolveSibling(PARTIAL_MONITOR));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "{" + KEYRING + ",*.partial}")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    /** Deletes the keys that the cluster accepts, and makes this a {@link DiskContents.Removed} disk. The OSD stays. */
    public void giveUp(DiskLabel label) throws IOException {
        deleteMonitor();
        write(
                path.resolve(REMOVED),
                label.with(label.membership().withKey(Membership.Key.NONE)).encode());
        forgetKeyring();
        deletePlainKeys();
        Files.deleteIfExists(conf());
        DirectoryFsync.sync(path); // Only a disk with a label is given up again after a crash.
        Files.deleteIfExists(path.resolve(LABEL));
        DirectoryFsync.sync(path);
    }

    /** Undoes {@link #giveUp}. */
    public void takeBack(DiskLabel label) throws IOException {
        write(label);
        Files.deleteIfExists(path.resolve(REMOVED));
    }

    public void deleteOsd() throws IOException {
        DirectoryTreeDeleter.delete(osd());
        DirectoryFsync.sync(path);
    }

    public boolean hasMonitor() {
        return Files.isDirectory(monitor());
    }

    /** Creates a monitor's store in place of any earlier one. */
    public void createMonitor(MonMap map, Keyring keys, SealedText secrets) throws IOException {
        deleteMonitor();
        Path partial = monitor().resolveSibling(PARTIAL_MONITOR);
        try (KeyValueStore store =
                EncryptedStore.create(partial.resolve(STORE), secrets.wrapping(), secrets.random())) {
            MonDaemon.makeStore(store, map, keys);
        }
        DirectoryFsync.sync(partial);
        Files.move(partial, monitor(), StandardCopyOption.ATOMIC_MOVE);
        DirectoryFsync.sync(partial.resolveSibling("."));
    }

    public void deleteMonitor() throws IOException {
        Path partial = monitor().resolveSibling(PARTIAL_MONITOR);
        DirectoryTreeDeleter.delete(partial);
        if (hasMonitor()) {
            Files.move(monitor(), partial, StandardCopyOption.ATOMIC_MOVE);
            DirectoryFsync.sync(partial.resolveSibling("."));
            DirectoryTreeDeleter.delete(partial);
        }
    }

    /** Opens the store of the disk's monitor, which must not run. */
    public KeyValueStore openMonitor(SealedText secrets) {
        return EncryptedStore.open(monitor().resolve(STORE), secrets.wrapping(), secrets.random());
    }

    /** Throws a {@link ConfigException} if the disk has a monitor that needs another key. Changes no file. */
    public void requireMonitorKey(WrappingKey wrapping) {
        EncryptedStore.requireKey(monitor().resolve(STORE), wrapping);
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
