package io.spirula.mds.data;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAllocator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.RadosIo;
import io.spirula.mds.store.RadosIo.ObjectLocation;
import io.spirula.mds.store.RadosOpFactory;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Lists all objects of the data pools, and derives files and their paths from them. Ceph: cephfs-data-scan. */
public final class DataScan {
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{11,13})\\.([0-9a-f]{8})");
    private static final int MAX_OBJECTS_IN_FLIGHT = 64;
    private static final int MAX_STRIPE_COUNT = 4096;

    /** The layout, size and mtime of a file, as derived from its RADOS objects. */
    public static final class ScannedFile {
        private FileLayout layout;
        private long bytes;
        private Instant mtime = Instant.EPOCH;

        /** The number of the last object that exists, or -1. */
        private long lastObject = -1;

        private ScannedFile(FileLayout layout) {
            this.layout = layout;
        }

        public FileLayout layout() {
            return layout;
        }

        public long bytes() {
            return bytes;
        }

        public Instant mtime() {
            return mtime;
        }
    }

    interface ObjectVisitor {
        void visit(ObjectLocation object, long ino, long number, Runnable done);
    }

    /**
     * The key under which the scan collects objects: an inode number, with the default layout of the pool and namespace
     * in which they lie.
     */
    private record ScannedInodeKey(long ino, FileLayout where) {}

    private record BacktraceDentry(Inode.ParentDentry link, long version) {}

    private final RadosIo pools;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final SortedMap<Long, ScannedFile> files = new TreeMap<>();
    private final Map<Long, BacktraceDentry> names = new HashMap<>();
    private long highest;
    private long listedObjects;
    private int errno;

    public DataScan(RadosIo pools, RankClusterAccess cluster, Reactor reactor) {
        this.pools = pools;
        this.cluster = cluster;
        this.reactor = reactor;
    }

    public SortedMap<Long, ScannedFile> files() {
        return files;
    }

    /** Returns the number of objects that {@link #findFiles} has visited so far. */
    public long listedObjects() {
        return listedObjects;
    }

    /** Returns the name of a file or directory in the newest backtrace that has it, or null. */
    public Inode.@Nullable ParentDentry nameOf(long ino) {
        BacktraceDentry name = names.get(ino);
        return name == null ? null : name.link;
    }

    /** Returns the highest inode number that {@link #findHighest} has found, or 0 if the data pools have no files. */
    public long highest() {
        return highest;
    }

    /**
     * Scans the data pools for the highest inode number in object names and backtraces. Numbers of other ranks are
     * first mapped to the same offset in rank 0's range. {@code then} gets 0 or an errno.
     */
    public void findHighest(IntConsumer then) {
        ObjectVisitor visitor = (object, ino, number, done) -> {
            highest = Math.max(highest, InodeAllocator.inFirstRange(ino));
            if (number > 0) {
                reactor.execute(done);
                return;
            }
            readBacktrace(object, ino, backtrace -> {
                if (backtrace != null) {
                    highest = backtrace.links().stream()
                            .mapToLong(Inode.ParentDentry::directory)
                            .filter(InodeAllocator::isPossible)
                            .map(InodeAllocator::inFirstRange)
                            .reduce(highest, Math::max);
                }
                done.run();
            });
        };
        visitAll(visitor, () -> then.accept(errno));
    }

    /**
     * Scans the data pools for the files whose inode numbers pass a test, and forgets the results of earlier scans.
     *
     * @param window limits the numbers of the files, but not those of their ancestors. The scan may shrink it
     * @param then gets 0 or an errno
     */
    public void findFiles(LongPredicate wanted, InodeNumberWindow window, IntConsumer then) {
        files.clear();
        names.clear();
        Map<ScannedInodeKey, ScannedFile> groups = new LinkedHashMap<>();
        ObjectVisitor visitor = (object, ino, number, done) -> {
            listedObjects++;
            if (!wanted.test(ino) || !window.contains(ino)) {
                reactor.execute(done);
                return;
            }
            FileLayout where = FileLayout.defaultIn(object.pool()).withNamespace(object.namespace());
            // A listing also has the objects that exist only in snapshots.
            pools.read(object, RadosOpFactory.STAT, answer -> {
                if (succeeded(answer) && window.contains(ino)) {
                    ScannedFile file =
                            groups.computeIfAbsent(new ScannedInodeKey(ino, where), group -> new ScannedFile(where));
                    file.lastObject = Math.max(file.lastObject, number);
                    Instant time = new Decoder(answer.output()).skip(8).time();
                    file.mtime = time.isAfter(file.mtime) ? time : file.mtime;
                    window.fit(groups.keySet(), ScannedInodeKey::ino, _ -> true);
                }
                done.run();
            });
        };
        BiConsumer<Map.Entry<ScannedInodeKey, ScannedFile>, Runnable> examine =
                (group, done) -> examine(group.getKey().ino, group.getValue(), wanted, done);
        Runnable end = () -> then.accept(errno);
        visitAll(
                visitor,
                () -> AsyncForEach.run(MAX_OBJECTS_IN_FLIGHT, groups.entrySet().iterator(), examine, end));
    }

    /** Returns the last error of the OSDs, or 0. */
    int errno() {
        return errno;
    }

    void visitAll(ObjectVisitor visitor, Runnable then) {
        AsyncForEach.run(
                1, cluster.mdsMap().dataPools().iterator(), (pool, done) -> visitPool(pool, visitor, done), then);
    }

    private void visitPool(long pool, ObjectVisitor visitor, Runnable then) {
        BiConsumer<ObjectLocation, Runnable> step = (object, done) -> visit(object, visitor, done);
        pools.list(
                pool, (page, next) -> AsyncForEach.run(MAX_OBJECTS_IN_FLIGHT, page.iterator(), step, next), result -> {
                    errno = result < 0 ? -result : errno;
                    then.run();
                });
    }

    private void visit(ObjectLocation object, ObjectVisitor visitor, Runnable done) {
        Matcher name = NAME.matcher(object.name());
        if (name.matches() && InodeAllocator.isPossible(Long.parseLong(name.group(1), 16))) {
            visitor.visit(object, Long.parseLong(name.group(1), 16), Long.parseLong(name.group(2), 16), done);
        } else {
            reactor.execute(done);
        }
    }

    /**
     * Reads a file's layout, size and backtrace from its RADOS objects. If objects with this inode number lie in
     * several pools or namespaces, the one with the largest file size is used.
     */
    private void examine(long ino, ScannedFile file, LongPredicate wanted, Runnable then) {
        ObjectLocation first = FileObjectOps.locate(ino, file.layout, 0);
        pools.read(first, RadosOpFactory.xattr(Backtrace.LAYOUT_ATTRIBUTE), answer -> {
            if (succeeded(answer)) {
                takeLayout(file, answer);
            }
            Consumer<@Nullable Backtrace> record = backtrace -> {
                ScannedFile other = files.get(ino);
                if (other == null || other.bytes < file.bytes) {
                    files.put(ino, file);
                }
                if (backtrace != null) {
                    takeNames(backtrace, wanted);
                }
                then.run();
            };
            measure(ino, file, () -> readBacktrace(first, ino, record));
        });
    }

    private static void takeLayout(ScannedFile file, RadosIo.OsdReply answer) {
        try {
            FileLayout stored = FileLayout.CODEC.fromBytes(answer.output());
            if (stored.isValid() && stored.stripeCount() <= MAX_STRIPE_COUNT) {
                file.layout = new FileLayout(
                        stored.stripeUnit(),
                        stored.stripeCount(),
                        stored.objectSize(),
                        file.layout.pool(),
                        file.layout.namespace());
            }
        } catch (MalformedInput e) {
            // The default layout is the best guess.
        }
    }

    private void takeNames(Backtrace backtrace, LongPredicate wanted) {
        long ino = backtrace.ino();
        for (Inode.ParentDentry link : backtrace.links()) {
            if (wanted.test(ino)) {
                names.merge(
                        ino, new BacktraceDentry(link, backtrace.version()), (a, b) -> b.version > a.version ? b : a);
            }
            ino = link.directory();
        }
    }

    /** Derives a file's size from the sizes of the objects in its last object set. */
    private void measure(long ino, ScannedFile file, Runnable then) {
        long most = cluster.mdsMap().maxFileSize();
        long first = file.lastObject - file.lastObject % file.layout.stripeCount();
        BiConsumer<Long, Runnable> stat = (object, done) ->
                pools.read(FileObjectOps.locate(ino, file.layout, object), RadosOpFactory.STAT, answer -> {
                    if (succeeded(answer)) {
                        long end = file.layout.fileEnd(object, new Decoder(answer.output()).u64());
                        // An empty object may be what a hole has left of the end of the file.
                        end = Math.max(end, object / file.layout.stripeCount() * file.layout.periodBytes());
                        file.bytes = Math.max(file.bytes, Math.clamp(end, 0, most));
                    }
                    done.run();
                });
        AsyncForEach.run(4, LongStream.rangeClosed(first, file.lastObject).iterator(), stat, then);
    }

    private void readBacktrace(ObjectLocation object, long ino, Consumer<@Nullable Backtrace> then) {
        var op = RadosOpFactory.xattr(Backtrace.ATTRIBUTE);
        pools.read(
                object, op, answer -> then.accept(succeeded(answer) ? Backtrace.decode(ino, answer.output()) : null));
    }

    /** Returns whether an OSD read has succeeded. Records any error other than a missing object or xattr. */
    boolean succeeded(RadosIo.OsdReply answer) {
        if (answer.hasFailed() && answer.result() != -Errno.ENODATA) {
            errno = -answer.result();
        }
        return answer.result() >= 0;
    }
}
