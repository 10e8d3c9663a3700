package io.spirula.mds.rank;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAllocator;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads the records of all inodes for a repair, to learn which inodes exist and which ones are linked into a damaged or
 * missing directory.
 *
 * <p>The scan makes two passes while clients keep working. The first pass lists the existing inodes. An older inode
 * that it misses was either purged or lost, and is lost if anything still refers to it. The second pass counts the
 * inodes that are linked into lost or damaged directories. It misses none, because clients cannot change such
 * directories. The scan keeps no inode in memory: {@link #visit} reads them again.
 */
final class InodeTableScan {
    private static final int MAX_TABLES_IN_FLIGHT = 4;
    private static final int PER_SET = 1024;

    private final FileTree tree;
    private final RankStorage storage;
    private final Set<Long> damaged;
    private final long end;
    private Map<Bytes, Bytes> globals = Map.of();
    private final Map<Long, BitSet> present = new HashMap<>();

    private Set<Long> tableIds = Set.of();

    /** The number of links that the inodes' records have into each damaged or missing directory. */
    final SortedMap<Long, Long> linkCounts = new TreeMap<>();

    InodeTableScan(FileTree tree, RankStorage storage, Set<Long> damagedDirectories) {
        this.tree = tree;
        this.storage = storage;
        damaged = damagedDirectories;
        end = tree.numbers().closeReservations();
    }

    /**
     * Runs the scan, and then {@code then}. Rank 0 must have recalled all subtrees, so that no other rank allocates
     * inode numbers meanwhile.
     */
    void take(Runnable then) {
        storage.backedUpTables().read(OmapTable.GLOBALS, stored -> {
            globals = stored;
            listTables(() -> read(this::mark, () -> rescue(then)));
        });
    }

    /** Makes the tables current, and lists them for {@link #visit}. */
    void listTables(Runnable then) {
        storage.journal()
                .flush(() -> storage.tables().ids(OmapTable.Kind.INODES, ids -> {
                    tableIds = ids;
                    then.run();
                }));
    }

    /** Stores the inodes again that only the cache has, and makes the second pass. */
    private void rescue(Runnable then) {
        List<Inode> rescued = tree.cache().select(inode -> isMissing(inode.ino));
        rescued.forEach(tree.namespace()::save);
        rescued.forEach(this::mark);
        listTables(() -> read(this::countLinks, then));
    }

    boolean isMissing(long ino) {
        BitSet set = present.get(ino / PER_SET);
        int rank = InodeAllocator.rankOf(ino);
        boolean isOlder = ino == FilePath.ROOT_INO
                || InodeAllocator.isPossible(ino) && ino < (rank == 0 ? end : InodeAllocator.limitOf(rank, globals));
        return isOlder && (set == null || !set.get((int) (ino % PER_SET)));
    }

    void mark(Inode inode) {
        present.computeIfAbsent(inode.ino / PER_SET, id -> new BitSet()).set(Math.floorMod(inode.ino, PER_SET));
    }

    private void countLinks(Inode inode) {
        mark(inode); // A change may have stored the inode again since the first pass.
        for (Inode.ParentDentry link : inode.links()) {
            if (damaged.contains(link.directory()) || isMissing(link.directory())) {
                linkCounts.merge(link.directory(), 1L, Long::sum);
            }
        }
    }

    private void read(Consumer<Inode> each, Runnable then) {
        visit(
                (inodes, done) -> {
                    inodes.forEach(each);
                    done.run();
                },
                then);
    }

    /**
     * Reads the records of all inodes.
     *
     * @param page gets the inodes of one table, which are not those of the cache, and a task that it runs when it is
     *     done
     */
    void visit(BiConsumer<List<Inode>, Runnable> page, Runnable then) {
        BiConsumer<Long, Runnable> read =
                (id, done) -> storage.tables().readAll(new OmapTable(OmapTable.Kind.INODES, id), records -> {
                    List<Inode> inodes = new ArrayList<>();
                    records.forEach((key, record) -> {
                        try {
                            inodes.add(Inode.decode(OmapTable.number(key), record));
                        } catch (MalformedInput e) {
                            // The inode counts as missing.
                        }
                    });
                    page.accept(inodes, done);
                });
        AsyncForEach.run(MAX_TABLES_IN_FLIGHT, tableIds.iterator(), read, then);
    }
}
