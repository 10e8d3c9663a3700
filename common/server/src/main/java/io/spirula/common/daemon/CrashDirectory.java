package io.spirula.common.daemon;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory in which the daemons of a host keep crash reports until the manager has them. The names of the files
 * begin with the cluster's id, because clusters may share the directory.
 *
 * <ul>
 *   <li>{@code .running}: the {@link ProcessRecord} of a daemon, which locks the file while it runs, and deletes it at
 *       an orderly end. Any daemon that finds the file unlocked looks for the signs of a crash.
 *   <li>{@code .json}: a report that has not been posted yet.
 *   <li>{@code .log}: the JVM's fatal error log for a report. It stays for the operator.
 * </ul>
 */
final class CrashDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(CrashDirectory.class);
    private static final String RUNNING = ".running";
    private static final String REPORT = ".json";
    private static final String ERROR_LOG = ".log";

    /** The most reports, and the most error logs, that are kept. A daemon may crash at every start for weeks. */
    static final int FILES_MAX = 50;

    private final Path directory;
    private final String prefix;
    private Path ownFile;
    private ProcessRecord own;
    private @Nullable FileChannel ownChannel;
    private boolean hasCreated;
    private boolean closed;

    /** The records of ended processes for which the last search found no sign of a crash. */
    private Set<Path> unexplained = Set.of();

    CrashDirectory(Path directory, String cluster, ProcessRecord own) {
        this.directory = directory;
        this.own = own;
        prefix = cluster + ".";
        ownFile = newFile(RUNNING);
    }

    private void create() throws IOException {
        if (!Files.isDirectory(directory)) {
            try {
                Files.createDirectory(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                hasCreated = true;
            } catch (FileAlreadyExistsException e) {
                // Another daemon has created it meanwhile.
            }
        }
    }

    /** Records that this process is alive although the OOM killer has killed that many processes. */
    synchronized void markRunning(ProcessRecord.OomKillCount oomKills) throws IOException {
        if (closed || ownChannel != null && own.oomKills().equals(oomKills)) {
            return;
        }
        create();
        ProcessRecord next = own.withOomKills(oomKills);
        // Other daemons must never see the file incomplete or unlocked.
        Path temporary = newFile(".tmp");
        Path file = newFile(RUNNING);
        FileChannel channel = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            channel.lock();
            Channels.newOutputStream(channel).write(next.toBytes());
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            channel.close();
            Files.deleteIfExists(temporary);
            throw e;
        }
        deleteOwnFile();
        ownFile = file;
        ownChannel = channel;
        own = next;
    }

    private Path newFile(String suffix) {
        return directory.resolve(prefix + UUID.randomUUID() + suffix);
    }

    /** Deletes the record of this process, whose end is known or has been reported. */
    synchronized void markEnded() throws IOException {
        closed = true;
        deleteOwnFile();
        if (hasCreated) {
            try {
                Files.deleteIfExists(directory); // A start that fails leaves nothing in the way of --mkfs.
            } catch (DirectoryNotEmptyException e) {
                // The directory has reports, or the records of other daemons.
            }
        }
    }

    private void deleteOwnFile() throws IOException {
        if (ownChannel != null) {
            try {
                Files.deleteIfExists(ownFile);
            } finally {
                ownChannel.close(); // An open file would keep a failed disk from being unmounted.
            }
        }
    }

    /** Saves the report of a crash of a daemon in this process. */
    synchronized void save(String entityName, CrashReport crash) throws IOException {
        Map<String, String> description = new TreeMap<>(own.description());
        description.put("entity_name", entityName);
        create();
        save(crash, description);
    }

    /** Returns the new report's id. */
    private String save(CrashReport crash, Map<String, String> description) throws IOException {
        String id = crash.newId();
        Path temporary = newFile(".tmp");
        try {
            Files.write(temporary, crash.toJson(id, description).toReadOnlyArray());
            Files.move(temporary, directory.resolve(prefix + id + REPORT), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
        deleteOldest(REPORT);
        return id;
    }

    private void deleteOldest(String suffix) throws IOException {
        List<Path> all = files(suffix);
        for (Path file : all.subList(0, Math.max(0, all.size() - FILES_MAX))) {
            Files.deleteIfExists(file);
        }
    }

    /** Turns the records of crashed processes into reports, and deletes those of other ended processes. */
    synchronized void collect(ProcessRecord.OomKillCount oomKills) throws IOException {
        Set<Path> remaining = new HashSet<>();
        for (Path file : files(RUNNING)) {
            // Closing any channel of a file releases the process's lock on it.
            if (!file.equals(ownFile)) {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    if (channel.tryLock() != null && Files.exists(file) && !collect(file, channel, oomKills)) {
                        remaining.add(file);
                    }
                } catch (NoSuchFileException | AccessDeniedException | OverlappingFileLockException e) {
                    // Another daemon has collected the file, or it belongs to another user or to this JVM.
                }
            }
        }
        unexplained = remaining;
    }

    /** Returns false if the record must be examined again, because systemd may not have written its exit file yet. */
    private boolean collect(Path file, FileChannel locked, ProcessRecord.OomKillCount oomKills) throws IOException {
        ProcessRecord ended = ProcessRecord.read(Channels.newInputStream(locked));
        if (ended != null) {
            CrashReport crash = ended.crash(oomKills);
            if (crash != null) {
                String id = save(crash, ended.description());
                LOG.warn("{} has crashed: {} (ceph crash info {})", ended.entityName(), crash.message(), id);
                Files.delete(file);
                keepEvidence(ended, id);
                return true;
            }
            if (!ended.entityName().equals(own.entityName()) && !unexplained.contains(file)) {
                return false;
            }
        }
        Files.delete(file);
        return true;
    }

    private void keepEvidence(ProcessRecord ended, String id) throws IOException {
        Path errorFile = ended.writtenErrorFile();
        if (errorFile != null) {
            Files.move(errorFile, directory.resolve(prefix + id + ERROR_LOG));
            deleteOldest(ERROR_LOG);
        }
        if (ended.exitFile() != null) {
            Files.deleteIfExists(ended.exitFile());
        }
    }

    /** Returns the reports that have not been posted yet, oldest first. */
    List<Path> reports() throws IOException {
        return files(REPORT);
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> {
                        String name = String.valueOf(file.getFileName());
                        return name.startsWith(prefix) && name.endsWith(suffix);
                    })
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }
}
