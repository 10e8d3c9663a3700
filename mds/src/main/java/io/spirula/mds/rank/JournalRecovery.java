package io.spirula.mds.rank;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.types.Errno;
import io.spirula.mds.state.DamageTable;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.InodeAllocator;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.MetadataFetcher;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.state.SubtreeMap;
import io.spirula.mds.store.AsyncForEach;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Brings a file system back whose journal is damaged, or that has lost both objects of the globals or the subtrees. It
 * does the work of Ceph's cephfs-journal-tool, cephfs-table-tool and cephfs-data-scan while rank 0 loads.
 *
 * <p>Changes are lost in such a recovery, so it begins only with {@code mds_log_skip_corrupt_events}, and only if rank
 * 0 is the only rank. A flag in the globals is durable before any evidence of the damage is removed. With that flag,
 * the next daemon repeats a recovery that was interrupted.
 */
final class JournalRecovery {
    private static final Bytes UNFINISHED = Bytes.of("unfinished_recovery");

    /** A key that the globals and each table of subtrees always have, so that their loss is noticed. */
    private static final Bytes CREATED = Bytes.of("created");

    private static final Duration RETRY = Duration.ofSeconds(30);

    private final FileTree tree;
    private final RankStorage storage;
    private final RankClusterAccess cluster;
    private final Reactor reactor;
    private final MdsSettings settings;
    private final SessionMap sessions;
    private final Function<List<String>, MetadataScrub> newScrub;
    private boolean isRunning;
    private boolean hasEnded;

    JournalRecovery(
            FileTree tree,
            RankStorage storage,
            RankClusterAccess cluster,
            Reactor reactor,
            MdsSettings settings,
            SessionMap sessions,
            Function<List<String>, MetadataScrub> newScrub) {
        this.tree = tree;
        this.storage = storage;
        this.cluster = cluster;
        this.reactor = reactor;
        this.settings = settings;
        this.sessions = sessions;
        this.newScrub = newScrub;
    }

    boolean isPermitted() {
        return settings.skipsCorruptEvents() && cluster.mdsMap().in().equals(Set.of(0));
    }

    boolean isRunning() {
        return isRunning;
    }

    /** Returns whether this daemon has completed a recovery. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Returns whether this rank may write a key of the globals again that it has only read. */
    boolean ownsGlobal(Bytes key) {
        return tree.subtrees().self == 0 && !InodeAllocator.isKeyOfHigherRank(key) && !MetadataFetcher.isBound(key);
    }

    /**
     * Checks that a table with a backup has not lost both of its objects.
     *
     * @param mayBeNew whether the table need not exist yet
     * @throws MalformedInput if the table is lost
     */
    void requireTable(OmapTable table, Map<Bytes, Bytes> records, boolean mayBeNew) {
        if (!records.containsKey(CREATED)) {
            if (!mayBeNew && !isRunning) {
                throw new MalformedInput("it is lost, and so is its backup");
            }
            storage.journal().put(table, CREATED, Bytes.EMPTY);
        }
    }

    /**
     * Replays the journal and becomes its writer. If a recovery is necessary and permitted, or is unfinished, also
     * takes over the journals and subtrees of all other ranks.
     *
     * @param isNew whether the rank is being created, and so has no tables yet
     */
    void takeOverJournal(boolean isNew, Runnable then) {
        if (isPermitted()) {
            storage.journal().salvage(damage -> {
                begin(damage);
                Runnable dissolve = () -> storage.journal().dissolveHigherRanks(Set.of(), true, () -> resume(then));
                inspectRest(isNew, isNew ? () -> storage.journal().sync(dissolve) : () -> resume(then));
            });
        } else {
            storage.journal()
                    .catchUp(() -> storage.journal().takeOver(tree.subtrees().self == 0 ? () -> resume(then) : then));
        }
    }

    private void inspectRest(boolean isNew, Runnable then) {
        storage.journal().inspectHigherRanks(cluster.mdsMap().stopped(), ofOthers -> {
            List<String> damage = new ArrayList<>(ofOthers);
            storage.backedUpTables().read(OmapTable.GLOBALS, globals -> {
                storage.backedUpTables().read(tree.subtrees().table, subtrees -> {
                    if (!isNew && !(globals.containsKey(CREATED) && subtrees.containsKey(CREATED))) {
                        damage.add("the globals or the subtrees are lost");
                    } else if (!isNew && SubtreeMap.listsSubtrees(subtrees)) {
                        damage.add("ranks that do not exist any more hold subtrees");
                    }
                    begin(damage);
                    then.run();
                });
            });
        });
    }

    /** Journals that a recovery has to run, unless the list of damage is empty. */
    void begin(List<String> damage) {
        if (!damage.isEmpty()) {
            damage.forEach(what ->
                    cluster.log().error("recovery of " + cluster.mdsMap().name() + ": " + what));
            storage.journal().put(OmapTable.GLOBALS, UNFINISHED, Bytes.EMPTY);
            isRunning = true;
        }
    }

    private void resume(Runnable then) {
        storage.backedUpTables().read(OmapTable.GLOBALS, globals -> {
            isRunning = globals.containsKey(UNFINISHED);
            if (!isRunning) {
                then.run();
                return;
            }
            storage.journal().drop(tree.subtrees().table);
            storage.journal()
                    .flush(() -> storage.journal()
                            .dissolveHigherRanks(cluster.mdsMap().stopped(), true, then));
        });
    }

    /** Evicts all clients, whose caches may show lost changes, and repairs the tree. The rank must be loaded. */
    void repair(Runnable then) {
        AsyncForEach.run(
                8,
                sessions.all().iterator(),
                (session, done) -> sessions.evict(session, "because changes that it knows may be lost", done),
                () -> {
                    cluster.log()
                            .info("recovery of " + cluster.mdsMap().name()
                                    + ": comparing the data pools with the inodes");
                    new LeftoverObjectScan(tree, storage, cluster, reactor).avoid(() -> repairTree(then));
                });
    }

    private void repairTree(Runnable then) {
        cluster.log().info("recovery of " + cluster.mdsMap().name() + ": comparing the inodes with the directories");
        new LostUpdateRepair(tree.cache(), tree.namespace(), storage, cluster, reactor, newScrub).run(errno -> {
            if (errno != 0) {
                cluster.log().warn("cannot read the data pools, and will try again: " + Errno.textOf(errno));
                reactor.schedule(RETRY, () -> repairTree(then));
                return;
            }
            isRunning = false;
            hasEnded = true;
            storage.journal().remove(OmapTable.GLOBALS, UNFINISHED);
            tree.damage()
                    .report(
                            FilePath.ROOT_INO,
                            DamageTable.Kind.DIRECTORY,
                            "a recovery has ended, and recent changes may be lost: see the cluster log");
            storage.journal().flush(then);
        });
    }
}
