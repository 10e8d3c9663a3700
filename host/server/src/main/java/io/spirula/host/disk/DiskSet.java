package io.spirula.host.disk;

import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.ShellSyntax;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.Uuid;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The disks of a server while it starts. Works on all of them at the same time, and goes on without those that fail or
 * hang.
 */
public final class DiskSet {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Map<DiskDirectory, DiskContents> contents = new LinkedHashMap<>();
    private final Map<DiskDirectory, Thread> lastThreads = new ConcurrentHashMap<>();
    private final Map<DiskDirectory, String> doubts = new ConcurrentHashMap<>();

    /** Work on one disk. */
    public interface Task<T> {
        T run(DiskDirectory disk) throws IOException, InterruptedException;
    }

    private DiskSet() {}

    /**
     * Examines directories, and changes none.
     *
     * @throws ConfigException if one has foreign files, is named twice or by a pattern, or does not belong with the
     *     others
     */
    public static DiskSet examine(List<Path> paths) throws InterruptedException {
        return examine(paths, MountCheck.ofProcess());
    }

    /** Examines a directory that is, or is to become, the home of a host. */
    public static DiskSet examineHome(Path path, String host) throws InterruptedException {
        return examine(List.of(path), MountCheck.ofProcess(), one -> DiskDirectory.home(one, host));
    }

    /** Returns these disks, and those of {@link Membership#addedDisks} that are present. */
    public DiskSet withAddedDisks() throws InterruptedException {
        Membership machine = membership().orElse(null);
        if (machine == null || machine.addedDisks().isEmpty()) {
            return this;
        }
        Set<Uuid> seen = labels().values().stream().map(DiskLabel::uuid).collect(Collectors.toCollection(HashSet::new));
        List<Path> paths = all().stream().map(DiskDirectory::path).collect(Collectors.toCollection(ArrayList::new));
        new DiskSet()
                .onEach(
                        machine.addedDisks().stream()
                                .map(Path::of)
                                .map(DiskDirectory::new)
                                .toList(),
                        DiskDirectory::examine)
                .forEach((disk, found) -> {
                    if (found instanceof DiskContents.Labeled(DiskLabel label)
                            && label.membership().fsid().equals(machine.fsid())
                            && seen.add(label.uuid())) {
                        paths.add(disk.path());
                    }
                });
        return examine(paths);
    }

    /** Returns whether the only directory is a home. */
    public boolean isHome() {
        return all().stream().anyMatch(DiskDirectory::isHome);
    }

    static DiskSet examine(List<Path> paths, MountCheck mounts) throws InterruptedException {
        return examine(paths, mounts, DiskDirectory::new);
    }

    private static DiskSet examine(List<Path> paths, MountCheck mounts, Function<Path, DiskDirectory> kind)
            throws InterruptedException {
        DiskSet set = new DiskSet();
        Map<DiskDirectory, Path> given = new LinkedHashMap<>();
        paths.forEach(path -> given.put(kind.apply(path), path));
        given.keySet().forEach(disk -> set.contents.put(disk, new DiskContents.Empty()));
        Map<DiskDirectory, Path> real = set.onEach(
                set.all(), disk -> disk.path().toFile().getCanonicalFile().toPath());
        real.forEach((disk, path) -> real.forEach((other, otherPath) -> {
            if (disk != other && path.startsWith(otherPath)) {
                throw new ConfigException(disk + " is the same as, or inside of, " + other + ": name each disk once");
            }
        }));
        set.contents.putAll(set.onEach(real.keySet(), disk -> {
            DiskContents found = disk.examine();
            if (found instanceof DiskContents.Empty) {
                mounts.doubt(disk.path()).ifPresent(doubt -> set.doubts.put(disk, doubt));
            }
            // Files below the mount point of a dead disk must not keep the other disks from serving.
            return found instanceof DiskContents.Foreign(String file)
                            && mounts.lostMount(disk.path()).isPresent()
                    ? new DiskContents.Unusable(
                            "its disk is not mounted, and it has other files, such as '" + file + "'")
                    : found;
        }));
        set.contents.forEach((disk, found) -> {
            if (found instanceof DiskContents.Foreign(String file)) {
                throw new ConfigException(disk + " has other files, such as '" + file + "': give an empty directory");
            }
        });
        given.values().removeIf(path -> !ShellSyntax.isIn(path));
        if (given.keySet().stream().allMatch(set::isEmpty)) { // A server that already has such disks keeps them.
            given.values().forEach(ShellSyntax::refuseIn);
        }
        if (set.isHome() && paths.size() > 1) {
            throw new ConfigException("a server with a home takes no other directory: use 'spirula add-osd'");
        }
        set.membership().ifPresent(set::requireOneCluster);
        return set;
    }

    private void requireOneCluster(Membership cluster) {
        Map<Uuid, DiskDirectory> seen = new HashMap<>();
        labels().forEach((disk, label) -> {
            if (!label.membership().fsid().equals(cluster.fsid())) {
                throw new ConfigException(disk + " belongs to the cluster "
                        + label.membership().fsid() + ", and other disks to " + cluster.fsid() + ": leave it out");
            }
            if (!cluster.continues(label.membership())) {
                throw new ConfigException(
                        disk
                                + " and other disks were recovered without each other, and each side may have its own writes: start the sides separately, and copy from one to the other");
            }
            DiskDirectory twin = seen.put(label.uuid(), disk);
            if (twin != null) {
                throw new ConfigException(disk + " and " + twin + " are copies of one disk: leave the older one out");
            }
            if (cluster.excludes(label.membership())) {
                contents.put(disk, new DiskContents.Unusable("'spirula recover' has given it up"));
            }
        });
    }

    public List<DiskDirectory> all() {
        return List.copyOf(contents.keySet());
    }

    /** Returns the labels of the disks that have worked so far. */
    public Map<DiskDirectory, DiskLabel> labels() {
        Map<DiskDirectory, DiskLabel> labels = new LinkedHashMap<>();
        contents.forEach((disk, found) -> {
            if (found instanceof DiskContents.Labeled(DiskLabel label)) {
                labels.put(disk, label);
            }
        });
        return labels;
    }

    public boolean isEmpty(DiskDirectory disk) {
        return contents.get(disk) instanceof DiskContents.Empty;
    }

    public boolean isRemoved(DiskDirectory disk) {
        return contents.get(disk) instanceof DiskContents.Removed;
    }

    /** Returns why the disk of an empty directory may be absent, and what to do. */
    public Optional<String> doubt(DiskDirectory disk) {
        return Optional.ofNullable(doubts.get(disk));
    }

    /** Returns whether a directory is empty, and nothing suggests that its disk is not mounted. */
    public boolean isNew(DiskDirectory disk) {
        return isEmpty(disk) && !doubts.containsKey(disk);
    }

    /** Returns a sentence for each disk that cannot be used. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        contents.forEach((disk, found) -> {
            if (found instanceof DiskContents.Unusable(String reason)) {
                problems.add(disk + " cannot be used: " + reason);
            }
        });
        return problems;
    }

    /**
     * Returns the membership that most disks have, in its newest form. Returns nothing if no cluster has run on any.
     */
    public Optional<Membership> membership() {
        List<Membership> all = labels().values().stream()
                .filter(label -> label.stage() != DiskLabel.Stage.FOUNDING)
                .map(DiskLabel::membership)
                .toList();
        return all.stream()
                .max(Comparator.<Membership>comparingLong(one -> all.stream()
                                .filter(other -> other.fsid().equals(one.fsid()))
                                .count())
                        .thenComparingLong(one -> all.stream()
                                .filter(other -> other.host().equals(one.host()))
                                .count())
                        .thenComparingInt(one -> one.recoveries().size())
                        .thenComparingInt(one -> one.key().number())
                        .thenComparingInt(one -> Collections.frequency(all, one)));
    }

    /** Releases the disks for another process, or for a new start within this one. */
    public void unlock() throws InterruptedException {
        onEach(labels().keySet(), disk -> {
            disk.unlock();
            return true;
        });
    }

    /** Runs a task that returns the label which its disk has afterwards. */
    public void update(Collection<DiskDirectory> disks, Task<DiskLabel> task) throws InterruptedException {
        onEach(disks, task).forEach((disk, label) -> contents.put(disk, new DiskContents.Labeled(label)));
    }

    /**
     * Runs a task on disks. Those on which it fails or hangs become unusable, and have no result.
     *
     * @throws ConfigException if a task throws one
     */
    public <T> Map<DiskDirectory, T> onEach(Collection<DiskDirectory> disks, Task<T> task) throws InterruptedException {
        return onEach(disks, TIMEOUT, task);
    }

    /** Runs a task that may take long, as {@link #onEach(Collection, Task)} does. */
    public <T> Map<DiskDirectory, T> onEach(Collection<DiskDirectory> disks, Duration timeout, Task<T> task)
            throws InterruptedException {
        Map<DiskDirectory, FutureTask<T>> running = new LinkedHashMap<>();
        for (DiskDirectory disk : disks) {
            FutureTask<T> work = new FutureTask<>(() -> task.run(disk));
            running.put(disk, work);
            lastThreads.put(
                    disk, Thread.ofPlatform().name("disk-start").daemon().start(work));
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        Map<DiskDirectory, T> results = new LinkedHashMap<>();
        for (var work : running.entrySet()) {
            try {
                results.put(work.getKey(), work.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (TimeoutException e) {
                contents.put(
                        work.getKey(),
                        new DiskContents.Unusable("it has not answered for " + timeout.toSeconds() + " s"));
            } catch (ExecutionException e) {
                if (e.getCause() instanceof ConfigException refusal) {
                    throw refusal;
                }
                contents.put(work.getKey(), new DiskContents.Unusable(describe(Objects.requireNonNull(e.getCause()))));
            }
        }
        return results;
    }

    /** Returns the reason for a failure of I/O, for which Java's own message may be only the path. */
    public static String describe(Throwable failure) {
        return switch (failure) {
            case AccessDeniedException e -> "this user may not write " + e.getFile();
            case NoSuchFileException e -> e.getFile() + " does not exist";
            default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        };
    }

    /** Waits for as long as the last task hangs on a disk. Only that disk's own thread may call this. */
    public void awaitIdle(DiskDirectory disk) throws InterruptedException {
        Thread last = lastThreads.get(disk);
        if (last != null) {
            last.join();
        }
    }
}
