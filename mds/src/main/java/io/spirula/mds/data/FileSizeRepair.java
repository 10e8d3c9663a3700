package io.spirula.mds.data;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.op.CopyGetChunk;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAttributes;
import io.spirula.mds.state.InodeCache;
import io.spirula.mds.state.NamespaceMutator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RadosIo.ObjectLocation;
import io.spirula.mds.store.RankStorage;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the inodes that are out of date because a journal was lost. Such an inode may have too small a size, or an
 * old truncate_seq, with which the OSDs would cut off the clients' writes. Neither clients nor the purge queue may work
 * during the repair.
 *
 * <p>One pass over the data pools finds these files, and a second pass measures them, so intact files take no memory.
 */
public final class FileSizeRepair {
    private static final int MAX_INODES_IN_FLIGHT = 64;

    /** The file size, mtime and truncate_seq that some RADOS objects of a file indicate. */
    private record ObservedFileState(Inode inode, long endBytes, Instant mtime, long truncateSeq) {
        boolean showsTruncation() {
            return truncateSeq
                    > Integer.toUnsignedLong(inode.attributes().size().truncateSeq());
        }

        boolean isNewer() {
            InodeAttributes known = inode.attributes();
            return showsTruncation()
                    || (known.inline().isInline()
                            ? endBytes > 0 && !mtime.isBefore(known.times().ctime())
                            : endBytes > known.size().bytes());
        }

        ObservedFileState plus(ObservedFileState other) {
            return new ObservedFileState(
                    inode,
                    Math.max(endBytes, other.endBytes),
                    Collections.max(List.of(mtime, other.mtime)),
                    Math.max(truncateSeq, other.truncateSeq));
        }
    }

    private final InodeCache cache;
    private final NamespaceMutator namespace;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final DataScan scan;
    private final SortedMap<Long, ObservedFileState> outdated = new TreeMap<>();

    public FileSizeRepair(
            InodeCache cache,
            NamespaceMutator namespace,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor) {
        this.cache = cache;
        this.namespace = namespace;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        scan = new DataScan(storage.pools(), cluster, reactor);
    }

    /** Corrects all outdated inodes. {@code then} gets 0, or an errno if the data pools cannot be read. */
    public void correct(IntConsumer then) {
        scan.visitAll(this::compare, () -> {
            if (outdated.isEmpty()) {
                then.accept(scan.errno());
            } else {
                scan.visitAll(this::measure, () -> store(then));
            }
        });
    }

    private void compare(ObjectLocation object, long ino, long number, Runnable done) {
        Bytes key = OmapTable.key(ino);
        storage.tables().read(Inode.tableOf(ino), List.of(key), records -> {
            Inode file = decodeFile(ino, records.getOrDefault(key, Bytes.EMPTY));
            examine(file, object, number, done, found -> {
                if (found.isNewer()) {
                    outdated.put(ino, found);
                }
            });
        });
    }

    private void measure(ObjectLocation object, long ino, long number, Runnable done) {
        ObservedFileState known = outdated.get(ino);
        Inode file = known == null ? null : known.inode;
        examine(file, object, number, done, found -> outdated.merge(ino, found, ObservedFileState::plus));
    }

    private static @Nullable Inode decodeFile(long ino, Bytes record) {
        try {
            Inode inode = Inode.decode(ino, record);
            return inode.attributes().isFile() && !inode.isDeleted() ? inode : null;
        } catch (MalformedInput e) {
            return null; // A repair restores the inode.
        }
    }

    /**
     * Reads the size, mtime and truncate_seq of a RADOS object, if it lies in the pool and the namespace of its file.
     */
    private void examine(
            @Nullable Inode file,
            ObjectLocation object,
            long number,
            Runnable done,
            Consumer<ObservedFileState> found) {
        if (file == null
                || !object.equals(
                        FileObjectOps.locate(file.ino, file.attributes().layout(), number))) {
            reactor.execute(done);
            return;
        }
        // Asks for an empty part of a copy, because no other operation tells the truncation.
        storage.pools().read(object, CopyGetChunk.Cursor.END.read(0), answer -> {
            if (scan.succeeded(answer)) {
                found.accept(evidence(file, number, CopyGetChunk.CODEC.fromBytes(answer.output())));
            }
            done.run();
        });
    }

    private ObservedFileState evidence(Inode file, long number, CopyGetChunk object) {
        FileSizeAndTruncation size = file.attributes().size();
        boolean awaitsTruncation =
                size.truncateSize() >= 0 && object.truncateSequence() < Integer.toUnsignedLong(size.truncateSeq());
        long most = file.attributes()
                .layout()
                .objectBytes(
                        number,
                        awaitsTruncation
                                ? size.truncateSize()
                                : cluster.mdsMap().maxFileSize());
        long end = file.attributes().layout().fileEnd(number, Math.min(object.size(), most));
        return new ObservedFileState(file, end, object.mtime(), object.truncateSequence());
    }

    private void store(IntConsumer then) {
        if (scan.errno() != 0) {
            then.accept(scan.errno());
            return;
        }
        cluster.log().warn(outdated.size() + " files are newer than their inodes, and get the sizes of their objects");
        cache.visit(MAX_INODES_IN_FLIGHT, outdated.values(), e -> e.inode.ino, this::update, () -> then.accept(0));
    }

    /**
     * Sets the size and truncate_seq of an outdated inode to the values that its RADOS objects show.
     *
     * @param cached the inode in the cache; null if an ancestor directory is lost, in which case the repair of that
     *     directory adds the new size to the recursive statistics
     */
    private void update(ObservedFileState found, @Nullable Inode cached) {
        Inode file = Objects.requireNonNullElse(cached, found.inode);
        namespace.update(file, null, now -> {
            now.setSize(
                    found.showsTruncation()
                            ? new FileSizeAndTruncation(found.endBytes, found.endBytes, (int) found.truncateSeq)
                            : now.size().withBytes(Math.max(now.size().bytes(), found.endBytes)));
            now.setInline(InlineData.NONE);
            now.modified(found.mtime);
        });
        file.markHasObjects();
        file.setTruncateFrom(0); // That truncation has ended, and its repetition would delete newer objects.
    }
}
